package io.spirula.common.admission;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Decides which config options a client may change and read if it lacks the monitor caps to manage keys ({@code auth}).
 */
public final class ConfigAccessPolicy {
    private static final Pattern TUNED = Pattern.compile(
            "(debug|osd|mon|mds|mgr|paxos|rbd|bluestore|target)_.*|mgr/(balancer|crash|pg_autoscaler|progress)/.*");
    private static final Pattern PROTECTING =
            Pattern.compile("auth|class|hook|secur|_port|_[ug]id|(mon|mds)_allow|mon_.*log");

    /**
     * Matches the names of options that are dangerous for the monitors. A bad value can exhaust a monitor's memory, or
     * break the quorum, without which the value cannot be corrected.
     */
    private static final Pattern VITAL =
            Pattern.compile("paxos_.*|mon_(accept|elect|lease|probe|sync|tick|max_osd|max_p).*");

    private static final Pattern SECRET = Pattern.compile("(^|[_/])(secret|password|token|key|encryption_keys)$");

    private ConfigAccessPolicy() {}

    /**
     * Returns whether an option is a harmless tunable: a number, boolean or enum that affects neither access control
     * nor the quorum. Free-form strings never qualify, because they name files, programs and addresses.
     */
    public static boolean isTuning(String name) {
        Option option = OptionTable.find(name);
        return option != null
                && !option.level().equals("dev")
                && TUNED.matcher(name).matches()
                && !PROTECTING.matcher(name).find()
                && !VITAL.matcher(name).matches()
                && switch (option.type()) {
                    case BOOL, INT, UINT, FLOAT, SIZE, SECS, MILLISECS, LEVELS -> true;
                    case STR, ADDR, ADDRVEC, UUID, NETWORKS ->
                        !option.permitted().isEmpty();
                };
    }

    public static boolean isSecret(String name) {
        return SECRET.matcher(name).find();
    }

    /**
     * Returns an option's value for a command's output, or {@code (hidden)} if the option is secret or unknown and the
     * sender may not manage keys.
     */
    public static String shown(String name, CommandInvocation call, String value) {
        boolean visible = call.sender().caps().managesKeys() || !isSecret(name) && OptionTable.find(name) != null;
        return visible || value.isEmpty() ? value : "(hidden)";
    }
}
