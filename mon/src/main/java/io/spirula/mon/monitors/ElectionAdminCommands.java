package io.spirula.mon.monitors;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.types.Errno;
import io.spirula.mon.election.ConnectivityScoreStore;
import io.spirula.mon.quorum.QuorumMembership;
import java.util.function.Consumer;

/**
 * The commands about this particular monitor's place in the quorum: its connectivity scores, whether it takes part, and
 * whether it copies its store from the others. Source: mon/Monitor.cc, do_admin_command.
 */
public record ElectionAdminCommands(ConnectivityScoreStore connectivity, QuorumMembership membership) {
    public void register(CommandTable table) {
        String scores = "the scores used in connectivity-based elections";
        table.add("connection scores dump", "show " + scores, "mon", "rwx", this::dump);
        table.add("connection scores reset", "reset " + scores, "mon", "rwx", this::reset);
        table.add("quorum enter", "force monitor back into quorum", "mon", "rw", this::enter);
        table.add("quorum exit", "force monitor out of the quorum", "mon", "rw", this::exit);
        table.addAsync(
                "sync_force name=validate,type=CephChoices,strings=--yes-i-really-mean-it,req=false",
                "force sync of and clear monitor store",
                "mon",
                "rw",
                this::forceSync);
    }

    private void forceSync(CommandInvocation call, Consumer<CommandHandlerResult> reply) {
        if (!call.has("validate")) {
            reply.accept(CommandHandlerResult.refused(
                    Errno.EPERM, "this erases the monitor's store: pass --yes-i-really-mean-it to proceed"));
        } else if (!membership.isDispensable()) {
            reply.accept(CommandHandlerResult.refused(
                    Errno.EBUSY, "the other monitors must have a quorum without this one, to provide their store"));
        } else {
            Json answer = Json.object().put("ret", 0).put("msg", "forcing store sync the next time the monitor starts");
            membership.forceSyncAtNextStart(() -> reply.accept(Json.answer(call, answer)));
        }
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        return Json.answer(
                call, ClusterMapJson.dumped(f -> connectivity.tracker().dump(f, connectivity.persistInterval())));
    }

    private CommandHandlerResult reset(CommandInvocation call) {
        connectivity.forget();
        return CommandHandlerResult.text("");
    }

    private CommandHandlerResult enter(CommandInvocation call) {
        membership.enterQuorum();
        return CommandHandlerResult.output("started responding to quorum, initiated new election\n");
    }

    private CommandHandlerResult exit(CommandInvocation call) {
        membership.exitQuorum();
        return CommandHandlerResult.output("stopped responding to quorum, initiated new election\n");
    }
}
