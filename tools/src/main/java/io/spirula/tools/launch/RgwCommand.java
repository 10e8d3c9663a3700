package io.spirula.tools.launch;

import io.spirula.common.types.EntityType;
import io.spirula.rgw.daemon.RgwMain;

/** The {@code radosgw} command. */
public final class RgwCommand {
    private RgwCommand() {}

    public static void main(String[] args) {
        DaemonLaunch.launch(args, EntityType.CLIENT, RgwMain::run);
    }
}
