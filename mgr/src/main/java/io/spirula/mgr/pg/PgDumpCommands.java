package io.spirula.mgr.pg;

import io.spirula.common.clusterstats.ClusterUsageSummary;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.command.TableColumns;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * The commands {@code pg stat} and {@code pg dump}, which show the statistics of placement groups. Source of their
 * answers: mon/PGMap.cc.
 */
public record PgDumpCommands(ClusterView cluster, PgMap pgMap) {
    static final String NOTE = "\n"
            + "* NOTE: Omap statistics are gathered during deep scrub and may be inaccurate soon afterwards"
            + " depending on utilization. See http://docs.ceph.com/en/latest/dev/placement-group/#omap-statistics"
            + " for further details.\n";

    /** A row of {@code pg dump} with the summed PG statistics of one pool or of the whole cluster. */
    private record StatsSumRow(String name, ObjectStats stats, Collection<PgStats> pgs) {}

    public void register(CommandCatalog commands) {
        commands.on("pg stat", this::stat);
        commands.on("pg dump", this::dump);
        // Pacific's manager dumps everything regardless of the arguments.
        commands.on("pg dump_json", c -> json(c, List.of("all")));
        commands.on("pg dump_pools_json", c -> json(c, List.of("pools")));
    }

    private PgMap map() {
        return pgMap;
    }

    private CommandHandlerResult stat(CommandInvocation call) {
        if (call.format().equals("plain")) {
            return CommandHandlerResult.output(usage().oneLine() + "\n");
        }
        StoreStatfs space = usage().space();
        ObjectStats total = map().total();
        Json json = Json.object()
                .put("num_pg_by_state", CommandOutputFormats.pairs(map().states(), "name", "num"))
                .put("num_pgs", map().pgStats().size())
                .put("num_bytes", total.get(Counter.BYTES))
                .put("total_bytes", space.total())
                .put("total_avail_bytes", space.available())
                .put("total_used_bytes", space.used())
                .put("total_used_raw_bytes", space.usedRaw());
        return Json.answer(call, Json.object().put("pg_ready", true).put("pg_summary", json));
    }

    private CommandHandlerResult dump(CommandInvocation call) {
        List<String> what = new ArrayList<>(new TreeSet<>(call.strings("dumpcontents")));
        if (what.isEmpty()) {
            what.add("all");
        }
        return call.format().equals("plain")
                ? CommandHandlerResult.output(text(what)).withText("dumped " + String.join(",", what))
                : json(call, what);
    }

    private CommandHandlerResult json(CommandInvocation call, List<String> what) {
        Json dumped = Json.object().put("pg_ready", true).putAll(PgJson.dump(map(), cluster.osdMap(), what));
        String format = call.format().equals("plain") ? "json" : call.format();
        return CommandHandlerResult.output(Json.render(dumped, format)).withText("dumped " + String.join(",", what));
    }

    private String text(List<String> what) {
        OsdMap osdmap = cluster.osdMap();
        StringBuilder out = new StringBuilder();
        boolean all = what.contains("all");
        boolean sum = what.contains("sum") || what.contains("summary");
        if (all || sum) {
            out.append("version ").append(map().version()).append("\nstamp ").append(TimeFormats.iso(map().stamp()));
            out.append("\nlast_osdmap_epoch 0\nlast_pg_scan 0\n");
        }
        if (all || what.contains("pgs")) {
            out.append(PgTableRow.dump(map().pgStats()));
        }
        if (what.contains("pgs_brief")) {
            out.append(PgTableRow.brief(map().pgStats()));
        }
        if (all || what.contains("pools")) {
            List<StatsSumRow> pools = osdmap.pools().descendingKeySet().stream()
                    .map(id -> new StatsSumRow(id.toString(), map().pool(id), map().statsOfPool(id)))
                    .toList();
            out.append(sums("POOLID", !all, pools));
        }
        if (all || sum) {
            StatsSumRow total =
                    new StatsSumRow("sum", map().total(), map().pgStats().values());
            out.append(sums("PG_STAT", !all, List.of(total)));
        }
        if (all || what.contains("osds")) {
            out.append(osdTable());
        }
        if (sum) {
            TextTable table = new TextTable("OSD_STAT", "USED", "AVAIL", "USED_RAW", "TOTAL").rightUnderLeft(2, 3);
            out.append(table.row(spaceCells("sum", map().space(osdmap))));
        }
        if (all || sum || what.contains("pools") || what.contains("pgs")) {
            out.append(NOTE);
        }
        return out.toString();
    }

    /** Returns the table of per-pool or total PG statistics. {@code pg dump all} prints it without headings. */
    private static TextTable sums(String first, boolean headings, List<StatsSumRow> rows) {
        UnaryOperator<String> shown = heading -> headings ? heading : "";
        return new TableColumns<StatsSumRow>(TextTable.Align.LEFT)
                .left(shown.apply(first), StatsSumRow::name)
                .right(shown.apply("OBJECTS"), r -> r.stats.get(Counter.OBJECTS))
                .right(shown.apply("MISSING_ON_PRIMARY"), r -> r.stats.get(Counter.OBJECTS_MISSING_ON_PRIMARY))
                .right(shown.apply("DEGRADED"), r -> r.stats.get(Counter.OBJECTS_DEGRADED))
                .right(shown.apply("MISPLACED"), r -> r.stats.get(Counter.OBJECTS_MISPLACED))
                .right(shown.apply("UNFOUND"), r -> r.stats.get(Counter.OBJECTS_UNFOUND))
                .right(shown.apply("BYTES"), r -> r.stats.get(Counter.BYTES))
                .right(shown.apply("OMAP_BYTES*"), r -> r.stats.get(Counter.OMAP_BYTES))
                .right(shown.apply("OMAP_KEYS*"), r -> r.stats.get(Counter.OMAP_KEYS))
                .right(shown.apply("LOG"), r -> PgJson.sum(r.pgs, PgStats::logSize))
                .right(shown.apply("DISK_LOG"), r -> PgJson.sum(r.pgs, PgStats::ondiskLogSize))
                .fill(rows);
    }

    private String osdTable() {
        TextTable t = new TextTable(
                        "OSD_STAT", "USED", "AVAIL", "USED_RAW", "TOTAL", "HB_PEERS", "PG_SUM", "PRIMARY_PG_SUM")
                .rightUnderLeft(2, 3, 4, 5, 6, 7);
        Map<Integer, Integer> pgs = map().pgsByOsd();
        Map<Integer, Integer> primaries = new HashMap<>();
        map().pgStats().forEach((_, stats) -> primaries.merge(stats.mapping().upPrimary(), 1, Integer::sum));
        map().osds().reversed().forEach((osd, s) -> {
            List<String> cells = spaceCells(osd.toString(), s.statfs());
            cells.add(OsdIdParser.members(s.heartbeatPeers()));
            cells.add(Integer.toString(pgs.getOrDefault(osd, 0)));
            cells.add(Integer.toString(primaries.getOrDefault(osd, 0)));
            t.row(cells);
        });
        return t.row(spaceCells("sum", map().space(cluster.osdMap()))).toString();
    }

    private static List<String> spaceCells(String name, StoreStatfs s) {
        List<String> cells = new ArrayList<>(List.of(name));
        LongStream.of(s.used(), s.available(), s.usedRaw(), s.total())
                .mapToObj(NumberFormats::bytes)
                .forEach(cells::add);
        return cells;
    }

    private ClusterUsageSummary usage() {
        return new ClusterUsageSummary(cluster.osdMap(), pgMap.digest());
    }
}
