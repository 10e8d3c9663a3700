package io.spirula.mgr.osd;

import io.spirula.common.clusterstats.ClusterUsageSummary;
import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.dump.ClusterMapJson;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.pg.PgJson;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * The commands that show the space, the latencies and the distribution of data of OSDs and pools. Source of their
 * answers: mon/PGMap.cc, mgr/DaemonServer.cc.
 */
public record OsdUsageCommands(ClusterView cluster, PgMap pgMap) {
    public void register(CommandCatalog commands) {
        commands.on("osd perf", this::perf);
        commands.on("osd df", this::df);
        commands.on("osd blocked-by", this::blockedBy);
        commands.on("osd pool stats", this::poolStats);
    }

    private PgMap map() {
        return pgMap;
    }

    private CommandHandlerResult perf(CommandInvocation call) {
        TextTable t = new TextTable("osd", "commit_latency(ms)", "apply_latency(ms)").right(0, 1, 2);
        List<Object> infos = new ArrayList<>();
        map().osds().reversed().forEach((osd, s) -> {
            t.row(osd, s.commitLatencyMs(), s.applyLatencyMs());
            infos.add(Json.object().put("id", osd).put("perf_stats", PgJson.latencies(s)));
        });
        return CommandOutputFormats.of(call, t::toString, () -> ready("osdstats", "osd_perf_infos", infos));
    }

    private static Json ready(String name, String listName, List<Object> list) {
        return Json.object().put("pg_ready", true).put(name, Json.object().put(listName, list));
    }

    private CommandHandlerResult blockedBy(CommandInvocation call) {
        TreeMap<Integer, Integer> counts = new TreeMap<>();
        map().pgStats().values().forEach(s -> s.blockedBy().forEach(o -> counts.merge(o, 1, Integer::sum)));
        TextTable t = new TextTable("osd", "num_blocked").right(0, 1);
        counts.forEach((osd, n) -> t.row(osd, n));
        List<Object> infos = CommandOutputFormats.pairs(counts, "id", "num_blocked");
        return CommandOutputFormats.of(call, t::toString, () -> ready("osd_blocked_by", "osd_blocked_by_infos", infos));
    }

    private CommandHandlerResult poolStats(CommandInvocation call) {
        OsdMap osdmap = cluster.osdMap();
        Set<Long> ids = call.has("pool_name")
                ? Set.of(PoolLookup.named(osdmap, call.string("pool_name")).id())
                : osdmap.pools().keySet();
        if (!call.format().equals("plain")) {
            return Json.answer(call, Json.list(ids, id -> poolStatsJson(osdmap, id)));
        }
        if (ids.isEmpty()) {
            return CommandHandlerResult.text("there are no pools!");
        }
        StringBuilder out = new StringBuilder();
        for (long id : ids) {
            PgStatsDelta d = map().delta(id);
            List<String> lines = new ArrayList<>(ClusterUsageSummary.problems(map().pool(id)));
            String recovery = ClusterUsageSummary.recoveryLine(d);
            String client = ClusterUsageSummary.clientLine(d);
            if (!recovery.isEmpty()) {
                lines.add("recovery io " + recovery);
            }
            if (!client.isEmpty()) {
                lines.add("client io " + client);
            }
            out.append("pool " + osdmap.poolName(id) + " id " + id + "\n");
            (lines.isEmpty() ? List.of("nothing is going on") : lines)
                    .forEach(l -> out.append("  ").append(l).append('\n'));
            out.append('\n');
        }
        return CommandHandlerResult.output(out.toString());
    }

    private Json poolStatsJson(OsdMap osdmap, long id) {
        PgStatsDelta d = map().delta(id);
        ObjectStats s = map().pool(id);
        Json recovery = Json.object();
        ClusterUsageSummary.problem(recovery, s, Counter.OBJECTS_DEGRADED, "degraded");
        ClusterUsageSummary.problem(recovery, s, Counter.OBJECTS_MISPLACED, "misplaced");
        Json rate = Json.object();
        if (d.stats().get(Counter.OBJECTS_RECOVERED) > 0) {
            ClusterUsageSummary.recoveryRates(rate, d);
        }
        Json client = Json.object();
        ClusterUsageSummary.clientRates(client, d);
        return Json.object()
                .put("pool_name", osdmap.poolName(id))
                .put("pool_id", id)
                .put("recovery", recovery)
                .put("recovery_rate", rate)
                .put("client_io_rate", client);
    }

    private CommandHandlerResult df(CommandInvocation call) {
        String filter = call.string("filter", "");
        boolean byClass = call.string("filter_by", "").equals("class");
        OsdDf table = new OsdDf(cluster.osdMap(), map(), filter, byClass);
        boolean tree = call.string("output_method", "plain").equals("tree");
        return CommandOutputFormats.of(
                call, () -> table.text(tree), () -> ClusterMapJson.dumped(f -> table.dump(tree, f)));
    }
}
