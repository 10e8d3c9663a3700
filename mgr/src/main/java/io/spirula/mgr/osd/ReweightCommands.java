package io.spirula.mgr.osd;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_REWEIGHT_MAX_CHANGE;
import static io.spirula.common.config.MonConf.MON_REWEIGHT_MAX_OSDS;
import static io.spirula.common.config.MonConf.MON_REWEIGHT_MIN_BYTES_PER_OSD;
import static io.spirula.common.config.MonConf.MON_REWEIGHT_MIN_PGS_PER_OSD;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.balance.PgDistributionStats;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The commands that reduce the weight of OSDs with too much data or too many placement groups. Source: mon/PGMap.cc,
 * reweight::by_utilization.
 */
public record ReweightCommands(ClusterView cluster, LocalMonitorClient monitor, PgMap pgMap, Config config) {
    private static final String FAILED = "\nFAILED reweight-by-pg";

    public void register(CommandCatalog commands) {
        commands.on("osd reweight-by-utilization", c -> reweight(c, false, false));
        commands.on("osd test-reweight-by-utilization", c -> reweight(c, false, true));
        commands.on("osd reweight-by-pg", c -> reweight(c, true, false));
        commands.on("osd test-reweight-by-pg", c -> reweight(c, true, true));
    }

    /**
     * The utilization of each OSD and the average, as the input of a reweight.
     *
     * @param load the load by OSD: the share of used space, or the number of placement groups relative to the weight
     */
    private record OsdUtilization(Map<Integer, Double> load, double average) {}

    private record WeightChange(int osd, int weight, int newWeight) {}

    private CommandHandlerResult reweight(CommandInvocation call, boolean byPgs, boolean dry) {
        OsdMap map = cluster.osdMap();
        List<Long> pools = new ArrayList<>();
        for (String name : new LinkedHashSet<>(call.strings("pools"))) {
            refuseIf(map.poolId(name) < 0, Errno.ENOENT, "pool '" + name + "' does not exist");
            pools.add(map.poolId(name));
        }
        int overload = (int) call.integer("oload", 120);
        double maxChange = call.real("max_change", config.get(MON_REWEIGHT_MAX_CHANGE));
        long maxOsds = call.integer("max_osds", config.get(MON_REWEIGHT_MAX_OSDS));
        boolean increasing = !call.flag("no_increasing");
        invalidIf(maxChange <= 0, "max_change " + Json.number(maxChange, 6) + " must be positive");
        invalidIf(maxOsds <= 0, "max_osds " + maxOsds + " must be positive");
        invalidIf(
                overload <= 100,
                "You must give a percentage higher than 100. The reweighting threshold will be calculated as"
                        + " <average-utilization> times <input-percentage>. For example, an argument of 200 would"
                        + " reweight OSDs which are twice as utilized as the average OSD." + FAILED);
        Collection<Long> counted = pools.isEmpty() ? map.pools().keySet() : pools;
        OsdUtilization loads = byPgs ? byPgs(map, counted) : bySpace();
        double threshold = loads.average * overload / 100.0;
        List<WeightChange> changes = changes(map, loads, threshold, maxChange, maxOsds, increasing);
        OsdMap next = map;
        if (!changes.isEmpty()) {
            OsdMapIncremental.Builder inc = OsdMapIncremental.after(map);
            changes.forEach(c -> inc.putWeight(c.osd, c.newWeight));
            next = map.apply(inc.build());
        }
        PgDistributionStats spread = new PgDistributionStats(map, next, counted);
        Json json = Json.object()
                .put("overload_min", overload)
                .put("max_change", maxChange)
                .put("max_change_osds", maxOsds)
                .put("average_utilization", loads.average)
                .put("overload_utilization", threshold)
                .put("reweights", Json.list(changes, ReweightCommands::json))
                .put("utilization", spread.json(true));
        CommandHandlerResult shown = CommandOutputFormats.of(
                call,
                () -> spread.text(true) + "\n" + text(overload, maxChange, maxOsds, loads, threshold, changes),
                () -> json);
        if (dry || changes.isEmpty()) {
            return shown.withText("no change");
        }
        String weights = changes.stream()
                .map(c -> "\"" + c.osd + "\": \"" + c.newWeight + "\"")
                .collect(Collectors.joining(", ", "{", "}"));
        monitor.stageCommand("osd reweightn", Map.of("weights", weights));
        return CommandHandlerResult.committed("SUCCESSFUL reweight-by-pg", shown.output());
    }

    private static Json json(WeightChange c) {
        return Json.object()
                .put("osd", c.osd)
                .put("weight", c.weight / 65536.0)
                .put("new_weight", c.newWeight / 65536.0);
    }

    private static String text(
            long overload,
            double maxChange,
            long maxOsds,
            OsdUtilization loads,
            double threshold,
            List<WeightChange> changes) {
        StringBuilder out = new StringBuilder();
        out.append("oload ").append(overload).append("\nmax_change ").append(Json.number(maxChange, 6));
        out.append("\nmax_change_osds ").append(maxOsds);
        out.append(String.format(Locale.ROOT, "\naverage_utilization %.4f", loads.average));
        out.append(String.format(Locale.ROOT, "\noverload_utilization %.4f\n", threshold));
        for (WeightChange c : changes) {
            out.append(String.format(
                    Locale.ROOT, "osd.%d weight %.4f -> %.4f\n", c.osd, c.weight / 65536f, c.newWeight / 65536f));
        }
        return out.toString();
    }

    private OsdUtilization bySpace() {
        Map<Integer, Double> load = new TreeMap<>();
        StoreStatfs sum = StoreStatfs.ZERO;
        for (var e : pgMap.osds().entrySet()) {
            StoreStatfs s = e.getValue().statfs();
            sum = sum.plus(s);
            load.put(e.getKey(), s.total() == 0 ? 0 : (double) s.usedRaw() / s.total());
        }
        long least = config.get(MON_REWEIGHT_MIN_BYTES_PER_OSD);
        int osds = Math.max(1, load.size());
        for (boolean used : new boolean[] {false, true}) {
            long bytes = used ? sum.usedRaw() : sum.total();
            refuseIf(
                    bytes / osds < least,
                    Errno.EDOM,
                    "Refusing to reweight: we only have " + (bytes >> 10) + " kb " + (used ? "used " : "")
                            + "across all osds!" + FAILED);
        }
        return new OsdUtilization(load, (double) sum.usedRaw() / sum.total());
    }

    private OsdUtilization byPgs(OsdMap map, Collection<Long> pools) {
        CrushMap crush = map.crushMap();
        Map<Integer, Integer> pgsByOsd = new TreeMap<>();
        for (long pool : pools) {
            map.poolToUpActing(pool).forEach(w -> w.up().forEach(osd -> pgsByOsd.merge(osd, 1, Integer::sum)));
        }
        double weights = 0;
        int copies = 0;
        Map<Integer, Double> load = new TreeMap<>();
        for (Map.Entry<Integer, Integer> e : pgsByOsd.entrySet()) {
            Integer fixed = crush.itemWeight(e.getKey());
            if (fixed != null && fixed > 0) {
                weights += fixed / 65536.0;
                copies += e.getValue();
                load.put(e.getKey(), e.getValue() / (fixed / 65536.0));
            }
        }
        refuseIf(
                load.isEmpty() || copies / load.size() < config.get(MON_REWEIGHT_MIN_PGS_PER_OSD),
                Errno.EDOM,
                "Refusing to reweight: we only have " + copies + " PGs across " + load.size() + " osds!" + FAILED);
        return new OsdUtilization(load, copies / weights);
    }

    /**
     * Returns the changes of weights, for the OSDs with the greatest deviation first. Decreases the weight of OSDs
     * above the threshold, and increases it for OSDs below the average.
     */
    private static List<WeightChange> changes(
            OsdMap map, OsdUtilization loads, double threshold, double maxChange, long maxOsds, boolean increasing) {
        List<Map.Entry<Integer, Double>> byDistance = new ArrayList<>(loads.load.entrySet());
        byDistance.sort((a, b) ->
                Double.compare(Math.abs(b.getValue() - loads.average), Math.abs(a.getValue() - loads.average)));
        int step = (int) (maxChange * OsdMapEntry.IN);
        List<WeightChange> changes = new ArrayList<>();
        for (Map.Entry<Integer, Double> e : byDistance) {
            int weight = map.exists(e.getKey()) ? map.osd(e.getKey()).weight() : 0;
            if (weight == 0 || changes.size() >= maxOsds) {
                continue;
            }
            double load = e.getValue();
            int fair = load == 0 ? OsdMapEntry.IN : (int) (loads.average / load * weight);
            if (load >= threshold) {
                changes.add(new WeightChange(e.getKey(), weight, Math.max(fair, weight - step)));
            } else if (increasing && load <= loads.average) {
                int more = Math.min(Math.min(fair, weight + step), OsdMapEntry.IN);
                if (more > weight) {
                    changes.add(new WeightChange(e.getKey(), weight, more));
                }
            }
        }
        return changes;
    }
}
