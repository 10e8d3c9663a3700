package io.spirula.common.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The command arguments and settings that tune Ceph features which Spirula does not have. Scripts pass them, so they
 * are accepted and ignored, and the reply says so.
 */
public final class IgnoredCommandArguments {
    /** The ignored argument of each command that has one. */
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            Map.entry("cache drop", "timeout"),
            Map.entry("fs volume create", "placement"),
            Map.entry("orch device ls", "wide"),
            Map.entry("orch host drain", "force"),
            Map.entry("orch host label rm", "force"),
            Map.entry("orch host maintenance exit", "force"),
            Map.entry("orch host rescan", "with_summary"),
            Map.entry("orch ps", "refresh"),
            Map.entry("orch status", "detail"),
            Map.entry("osd pool create", "expected_num_objects"),
            Map.entry("pg dump_json", "dumpcontents"));

    /** Regular expressions for the names of the ignored settings, by the prefix of the command that sets them. */
    private static final Map<String, String> SETTINGS = Map.of(
            "fs set",
            "balancer",
            "osd set",
            "notieragent",
            "osd pool set",
            "compression_m(in|ax)_blob_size|(csum|dedup)_.*|fingerprint_algorithm|fast_read|write_fadvise_dontneed"
                    + "|recovery_op_priority|scrub_priority");

    /** The arguments that tools add to any command. */
    private static final List<String> OF_TOOLS = List.of("format", "target", "width");

    private IgnoredCommandArguments() {}

    /** Returns whether an argument of a command, or a setting that it changes, has no effect. */
    public static boolean isListed(String prefix, String name) {
        return name.equals(ARGUMENTS.get(prefix)) || SETTINGS.containsKey(prefix) && name.matches(SETTINGS.get(prefix));
    }

    /**
     * Returns the names of the arguments and settings in a call that Spirula ignores. For a write command, these
     * include arguments that its signature does not declare.
     */
    public static List<String> in(CommandSpec spec, CommandInvocation received) {
        CommandInvocation declared = received.limitedTo(spec);
        List<String> names = new ArrayList<>();
        received.arguments().forEach((name, value) -> {
            String subject = name.equals("var") || name.equals("key") ? value.toString() : name;
            if (!declared.has(name)) {
                if (spec.isWrite() && !OF_TOOLS.contains(name) && !name.startsWith("yes_i_really")) {
                    names.add(name);
                }
            } else if (isListed(spec.prefix(), subject)) {
                names.add(subject);
            }
        });
        return names;
    }

    /** Returns the arguments of a write command that its signature does not declare. */
    public static List<String> undeclaredIn(CommandSpec spec, CommandInvocation received) {
        List<String> names = in(spec, received);
        names.removeAll(in(spec, received.limitedTo(spec)));
        return names;
    }

    /**
     * Prepends a line that lists the ignored arguments to the message of a successful command. Returns the outcome
     * unchanged if it is an error or the list is empty.
     */
    public static CommandHandlerResult withNotice(CommandHandlerResult outcome, List<String> names) {
        return names.isEmpty() || outcome.result() != 0
                ? outcome
                : outcome.withText("no effect in Spirula: " + CommandInvocation.shown(String.join(", ", names)) + "\n"
                        + outcome.text());
    }
}
