package io.spirula.osd.daemon;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.common.optracker.OpHistory;
import io.spirula.common.types.Errno;
import io.spirula.osd.pg.ScrubScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The commands of an OSD for {@code ceph tell osd.N} and the admin socket. Source of the output: osd/OSD.cc,
 * OSD::asok_command.
 */
final class OsdCommands {
    private final CommandTable table = new CommandTable();
    private final OsdCommandRegistrar own = new OsdCommandRegistrar(table);
    private final OsdCore core;
    private final OsdPgHost host;
    private final OsdBootSequence boot;
    private final PgCommands pgs;

    OsdCommands(
            OsdCore core,
            OsdPgHost host,
            OsdBootSequence boot,
            ScrubScheduler scrubs,
            OsdInspectionCommands inspection,
            AdminCommands common) {
        this.core = core;
        this.host = host;
        this.boot = boot;
        common.register(table);
        inspection.register(own);
        new StoreCommands(core.store, host.pgs, host.clock()).register(own);
        new PgActivityCommands(host, host.pgs, scrubs, new StoreBench(host)).register(own);
        pgs = new PgCommands(table, host::map, host.pgs);
        register(host.history);
    }

    private void register(OpHistory history) {
        own.show("status", "high-level status of OSD", this::status);
        own.show(
                "dump_op_pq_state",
                "dump op priority queue state",
                c -> Json.object().put("OSD:ShardedOpWQ:0", host.queue().dump()));
        own.act(
                "clear_shards_repaired name=count,type=CephInt,req=false",
                "clear num_shards_repaired to clear health warning",
                "rw",
                c -> host.scrubs().forgetRepairs(c.integer("count", 0)));
        operations("dump_ops_in_flight", "show the ops currently in flight", f -> history.inFlight(live(), f));
        operations("ops", "show the ops currently in flight", f -> history.inFlight(live(), f));
        operations("dump_blocked_ops", "show the blocked ops currently in flight", f -> history.blocked(live(), f));
        operations("dump_historic_ops", "show recent ops", history::recent);
        operations("dump_historic_ops_by_duration", "show slowest recent ops, sorted by duration", history::byDuration);
        operations("dump_historic_slow_ops", "show slowest recent ops", history::slow);
        table.add(
                "heap name=heapcmd,type=CephChoices,strings=dump|start_profiler|stop_profiler|release|get_release_rate|set_release_rate|stats"
                        + " name=value,type=CephString,req=false",
                "show heap usage info (available only if compiled with tcmalloc)",
                "osd",
                "rw",
                c -> CommandHandlerResult.refused(
                        Errno.EOPNOTSUPP, "could not issue heap profiler command -- not using tcmalloc!"));
    }

    private void operations(String name, String help, Function<List<String>, Json> view) {
        own.show(name + " name=filterstr,type=CephString,n=N,req=false", help, c -> view.apply(c.strings("filterstr")));
    }

    private List<TrackedClientOp> live() {
        List<TrackedClientOp> all = new ArrayList<>();
        host.pgs.visit(op -> all.add(new TrackedClientOp(op)));
        return all;
    }

    private Object status(CommandInvocation call) {
        OsdSuperblock b = core.meta.superblock();
        return Json.object()
                .put("cluster_fsid", b.clusterFsid().toString())
                .put("osd_fsid", b.osdFsid().toString())
                .put("whoami", b.whoami())
                .put("state", boot.phase().toString().toLowerCase(Locale.ROOT))
                .put("maps", "[" + b.oldestMap() + "~" + (b.newestMap() - b.oldestMap() + 1) + "]")
                .put("oldest_map", b.oldestMap())
                .put("cluster_osdmap_trim_lower_bound", b.clusterOsdmapTrimLowerBound())
                .put("newest_map", b.newestMap())
                .put("num_pgs", host.pgs.all().size());
    }

    CommandTable table() {
        return table;
    }

    /** Runs a {@code ceph tell} command, and passes its reply to {@code answer}, immediately or later. */
    void answer(Command command, CommandInvocation.Caller caller, Consumer<CommandReply> answer) {
        Consumer<CommandHandlerResult> done = outcome ->
                answer.accept(new CommandReply(command.tid(), outcome.result(), outcome.text(), outcome.output()));
        try {
            CommandInvocation call = CommandInvocation.parse(command.command(), command.input(), caller);
            if (pgs.knows(call) && table.find(call) != null) {
                pgs.run(call, done);
            } else {
                table.run(call, done);
            }
        } catch (CommandException r) {
            done.accept(CommandHandlerResult.refused(r.errno(), r.text()));
        }
    }
}
