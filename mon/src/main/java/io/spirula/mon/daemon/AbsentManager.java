package io.spirula.mon.daemon;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The manager of a monitor that runs without one. It has no address and no commands, and its reports are empty. */
public final class AbsentManager implements MonToMgrInterface {
    public static final MonToMgrInterface.Factory FACTORY = (link, context) -> new AbsentManager();

    private AbsentManager() {}

    @Override
    public List<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public CommandTable processCommands() {
        return new CommandTable();
    }

    @Override
    public void start(String host) {}

    @Override
    public void update(MonitorStateSnapshot state) {}

    @Override
    public void run(
            CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        throw new IllegalStateException("this command needs a manager: " + call.prefix());
    }

    @Override
    public void requestReport(boolean withPgDump, Consumer<ManagerReport> reply) {
        reply.accept(ManagerReport.EMPTY);
    }

    @Override
    public void stop() {}
}
