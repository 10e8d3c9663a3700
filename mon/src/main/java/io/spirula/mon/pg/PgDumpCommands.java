package io.spirula.mon.pg;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.format.Numbers;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.mon.cluster.ClusterUsage;
import io.spirula.mon.cluster.Services;
import io.spirula.mon.mgr.PgMap;
import io.spirula.mon.osdmap.OsdIds;
import io.spirula.mon.service.Answers;
import io.spirula.mon.service.CommandCatalog;
import io.spirula.mon.service.Stamps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * The commands {@code pg stat} and {@code pg dump}, which show the statistics of placement groups. Source of their
 * answers: mon/PGMap.cc.
 */
public record PgDumpCommands(Services services, ClusterUsage usage) {
    static final String NOTE = "\n"
            + "* NOTE: Omap statistics are gathered during deep scrub and may be inaccurate soon afterwards"
            + " depending on utilization. See http://docs.ceph.com/en/latest/dev/placement-group/#omap-statistics"
            + " for further details.\n";

    private static final List<Counter> SUMMED = List.of(
            Counter.OBJECTS,
            Counter.OBJECTS_MISSING_ON_PRIMARY,
            Counter.OBJECTS_DEGRADED,
            Counter.OBJECTS_MISPLACED,
            Counter.OBJECTS_UNFOUND,
            Counter.BYTES,
            Counter.OMAP_BYTES,
            Counter.OMAP_KEYS);

    public void register(CommandCatalog commands) {
        commands.on("pg stat", this::stat);
        commands.on("pg dump", this::dump);
        // Pacific's manager dumps everything regardless of the arguments.
        commands.on("pg dump_json", c -> json(c, List.of("all")));
        commands.on("pg dump_pools_json", c -> json(c, List.of("pools")));
    }

    private PgMap map() {
        return services.pgMap();
    }

    private Outcome stat(CommandCall call) {
        if (call.format().equals("plain")) {
            return Outcome.output(usage.oneLine() + "\n");
        }
        StoreStatfs space = usage.space();
        ObjectStats total = map().total();
        Json json = Json.object()
                .put("num_pg_by_state", Answers.pairs(map().states(), "name", "num"))
                .put("num_pgs", map().pgs().size())
                .put("num_bytes", total.get(Counter.BYTES))
                .put("total_bytes", space.total())
                .put("total_avail_bytes", space.available())
                .put("total_used_bytes", space.used())
                .put("total_used_raw_bytes", space.usedRaw());
        return Json.answer(call, Json.object().put("pg_ready", true).put("pg_summary", json));
    }

    private Outcome dump(CommandCall call) {
        List<String> what = new ArrayList<>(new TreeSet<>(call.strings("dumpcontents")));
        if (what.isEmpty()) {
            what.add("all");
        }
        return call.format().equals("plain")
                ? Outcome.output(text(what)).withText("dumped " + String.join(",", what))
                : json(call, what);
    }

    private Outcome json(CommandCall call, List<String> what) {
        Json dumped = Json.object()
                .put("pg_ready", true)
                .putAll(PgJson.dump(map(), services.osdmap().map(), what));
        String format = call.format().equals("plain") ? "json" : call.format();
        return Outcome.output(Json.render(dumped, format)).withText("dumped " + String.join(",", what));
    }

    private String text(List<String> what) {
        OsdMap osdmap = services.osdmap().map();
        StringBuilder out = new StringBuilder();
        boolean all = what.contains("all");
        boolean sum = what.contains("sum") || what.contains("summary");
        if (all || sum) {
            out.append("version ").append(map().version()).append("\nstamp ").append(Stamps.iso(map().stamp()));
            out.append("\nlast_osdmap_epoch 0\nlast_pg_scan 0\n");
        }
        if (all || what.contains("pgs")) {
            out.append(PgRow.dump(map().pgs()));
        }
        if (what.contains("pgs_brief")) {
            out.append(PgRow.brief(map().pgs()));
        }
        if (all || what.contains("pools")) {
            out.append(poolTable(!all));
        }
        if (all || sum) {
            TextTable table = sumTable(all ? "" : "PG_STAT", !all);
            sums(table, "sum", map().total());
            out.append(table);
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

    /** Returns an empty table for sums. Within the whole dump it has no headings. */
    private static TextTable sumTable(String first, boolean headings) {
        String[] names = {
            first,
            "OBJECTS",
            "MISSING_ON_PRIMARY",
            "DEGRADED",
            "MISPLACED",
            "UNFOUND",
            "BYTES",
            "OMAP_BYTES*",
            "OMAP_KEYS*",
            "LOG",
            "DISK_LOG"
        };
        if (!headings) {
            Arrays.fill(names, "");
        }
        return new TextTable(names).rightUnderLeft(1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
    }

    private void sums(TextTable table, String name, ObjectStats s) {
        long log = 0;
        long diskLog = 0;
        for (Map.Entry<PgId, PgStats> e : map().pgs().entrySet()) {
            if (name.equals("sum") || name.equals(Long.toString(e.getKey().pool()))) {
                log += e.getValue().logSize();
                diskLog += e.getValue().ondiskLogSize();
            }
        }
        List<String> cells = new ArrayList<>(List.of(name));
        for (Counter c : SUMMED) {
            cells.add(Long.toString(s.get(c)));
        }
        cells.add(Long.toString(log));
        cells.add(Long.toString(diskLog));
        table.row(cells);
    }

    private String poolTable(boolean headings) {
        TextTable table = sumTable("POOLID", headings);
        for (long id : services.osdmap().map().pools().descendingKeySet()) {
            sums(table, Long.toString(id), map().pool(id));
        }
        return table.toString();
    }

    private String osdTable() {
        TextTable t = new TextTable(
                        "OSD_STAT", "USED", "AVAIL", "USED_RAW", "TOTAL", "HB_PEERS", "PG_SUM", "PRIMARY_PG_SUM")
                .rightUnderLeft(2, 3, 4, 5, 6, 7);
        Map<Integer, Integer> pgs = map().pgsByOsd();
        map().osds().reversed().forEach((osd, s) -> {
            long primaries = map().pgs().values().stream()
                    .filter(p -> p.mapping().upPrimary() == osd)
                    .count();
            List<String> cells = spaceCells(osd.toString(), s.statfs());
            cells.add(OsdIds.members(s.heartbeatPeers()));
            cells.add(Integer.toString(pgs.getOrDefault(osd, 0)));
            cells.add(Long.toString(primaries));
            t.row(cells);
        });
        return t.row(spaceCells("sum", map().space(services.osdmap().map()))).toString();
    }

    private static List<String> spaceCells(String name, StoreStatfs s) {
        List<String> cells = new ArrayList<>(List.of(name));
        LongStream.of(s.used(), s.available(), s.usedRaw(), s.total())
                .mapToObj(Numbers::bytes)
                .forEach(cells::add);
        return cells;
    }
}
