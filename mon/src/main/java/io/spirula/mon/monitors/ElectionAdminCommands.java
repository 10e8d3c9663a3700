package io.spirula.mon.monitors;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.control.ClusterMapJson;
import io.spirula.mon.election.ConnectivityScoreStore;
import io.spirula.mon.quorum.QuorumMembership;

/**
 * The commands about elections for this particular monitor: its connectivity scores, and whether it takes part. Source:
 * mon/Monitor.cc, do_admin_command.
 */
public record ElectionAdminCommands(ConnectivityScoreStore connectivity, QuorumMembership membership) {
    public void register(CommandTable table) {
        String scores = "the scores used in connectivity-based elections";
        table.add("connection scores dump", "show " + scores, "mon", "rwx", this::dump);
        table.add("connection scores reset", "reset " + scores, "mon", "rwx", this::reset);
        table.add("quorum enter", "force monitor back into quorum", "mon", "rw", this::enter);
        table.add("quorum exit", "force monitor out of the quorum", "mon", "rw", this::exit);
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
