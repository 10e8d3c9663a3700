package io.spirula.common.command;

import io.spirula.common.types.Errno;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers the commands of Ceph's features that Spirula does not have: optional manager modules, orchestrators, CephFS
 * volumes. Monitoring tools send queries to every cluster, so queries are answered as by a Ceph cluster that does not
 * use the feature. Commands that would use a feature are refused. The table {@code commands.tsv} lists the commands
 * with their answers.
 */
public final class UnsupportedFeatureCommands {
    public static final String NO_ORCHESTRATOR = "No orchestrator configured (try `ceph orch set backend`)";

    private static final Pattern ARGUMENT = Pattern.compile("\\{(\\w+)}");

    private UnsupportedFeatureCommands() {}

    /**
     * Returns the stub handler for a row of {@code commands.tsv}.
     *
     * @param kind the first word of the row's answer column, such as {@code unsupported}
     * @param detail the rest of that column: a message, a JSON value or a module name
     */
    public static CommandHandler handler(String kind, String detail) {
        return switch (kind) {
            // Manager modules answer in indented JSON regardless of the requested format.
            case "value" -> call -> CommandOutputFormats.indented(Json.raw(detail));
            case "tasks" ->
                call -> call.has("task_id")
                        ? CommandHandlerResult.refused(
                                Errno.ENOENT, "No such task " + CommandInvocation.shown(call.text("task_id")))
                        : CommandHandlerResult.output("[]\n");
            case "nothing" -> call -> CommandHandlerResult.text("");
            case "absent" -> call -> CommandHandlerResult.text(filled(detail, call));
            case "missing" -> call -> CommandHandlerResult.refused(Errno.ENOENT, filled(detail, call));
            case "invalid" -> call -> CommandHandlerResult.refused(Errno.EINVAL, filled(detail, call));
            case "refused" -> call -> CommandHandlerResult.refused(Errno.EPERM, filled(detail, call));
            case "unsupported" -> call -> CommandHandlerResult.refused(Errno.EOPNOTSUPP, detail);
            case "module" -> call -> notEnabled(detail, call);
            case "orchestrator" -> call -> CommandHandlerResult.refused(Errno.ENOENT, NO_ORCHESTRATOR);
            case "backend" -> UnsupportedFeatureCommands::setBackend;
            case "obsolete" ->
                call -> CommandHandlerResult.refused(
                        Errno.EOPNOTSUPP, "command is obsolete; please check usage and/or man page");
            // The command is described as a monitor's, but only runs through `ceph tell`.
            case "tell" -> call -> CommandHandlerResult.refused(Errno.EINVAL, "unrecognized command");
            default -> throw new IllegalStateException("unknown answer " + kind);
        };
    }

    private static String filled(String text, CommandInvocation call) {
        return ARGUMENT.matcher(text)
                .replaceAll(m -> Matcher.quoteReplacement(CommandInvocation.shown(call.text(m.group(1)))));
    }

    /** Returns the answer of a manager for a command whose module is not enabled. */
    public static CommandHandlerResult notEnabled(String module, CommandInvocation call) {
        return CommandHandlerResult.refused(
                Errno.EOPNOTSUPP,
                "Module '" + module + "' is not enabled/loaded (required by command '" + call.prefix()
                        + "'): use `ceph mgr module enable " + module + "` to enable it");
    }

    private static CommandHandlerResult setBackend(CommandInvocation call) {
        String module = call.string("module_name");
        return module.isEmpty()
                ? CommandHandlerResult.text("")
                : CommandHandlerResult.refused(
                        Errno.EINVAL, "Module '" + CommandInvocation.shown(module) + "' not found");
    }
}
