package io.spirula.tools.rgwadmin;

import io.spirula.it.fuzz.CommandLineTargets;
import io.spirula.it.fuzz.FuzzTarget;
import io.spirula.rgw.admin.AdminException;

/** The fuzz target for the command line of {@code radosgw-admin}. */
public final class AdminLineTarget {
    private AdminLineTarget() {}

    public static FuzzTarget create() {
        return CommandLineTargets.of(
                "user create --uid anna --display_name=Anna --max-buckets 1K --system --gen-secret=yes", words -> {
                    try {
                        RadosgwAdmin.COMMANDS.parse(words);
                        return true;
                    } catch (AdminException refusal) {
                        return false;
                    }
                });
    }
}
