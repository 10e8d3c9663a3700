package io.spirula.mon;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.mon.session.MonOps;
import java.util.function.BiConsumer;

/**
 * Writes the audit channel of the cluster log, which records the commands and their senders. Source:
 * Monitor::handle_command, C_Command (mon/Monitor.cc), DaemonServer::log_access_denied.
 *
 * @param monitor writes the monitor's lines
 * @param manager writes the manager's lines
 */
record Audit(BiConsumer<LogEntry.Level, String> monitor, BiConsumer<LogEntry.Level, String> manager) {

    void dispatched(CommandSpec spec, CommandCall call) {
        if (!MonOps.SECRET.contains(call.prefix())) {
            say(spec, call, ": dispatch");
        }
    }

    void denied(CommandSpec spec, CommandCall call) {
        say(spec, call, ":  access denied");
    }

    private void say(CommandSpec spec, CommandCall call, String what) {
        LogEntry.Level level =
                spec.isWrite() || spec.permission().indexOf('x') >= 0 ? LogEntry.Level.INFO : LogEntry.Level.DEBUG;
        (spec.isForManager() ? manager : monitor).accept(level, call.sender() + " cmd=" + words(call) + what);
    }

    /** Records that the changes of a command have been committed. */
    void finished(CommandCall call) {
        String text = MonOps.SECRET.contains(call.prefix()) ? " " : " cmd='" + words(call) + "': finished";
        monitor.accept(LogEntry.Level.INFO, call.sender() + text);
    }

    private static String words(CommandCall call) {
        return "[" + String.join(",", call.words()) + "]";
    }
}
