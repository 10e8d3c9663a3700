package io.spirula.mgr.pg;

import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.dump.HeartbeatPingDump;
import io.spirula.common.pg.dump.PgDump;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.crush.AbstractCrushMap;
import io.spirula.crush.CrushMapper;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Formats the statistics of placement groups and OSDs as the JSON of {@code pg dump}. Source: osd_types.cc,
 * pg_stat_t::dump, osd_stat_t::dump; PGMap.cc.
 */
public final class PgJson {
    private PgJson() {}

    static Json statfs(StoreStatfs s) {
        return Json.object()
                .put("total", s.total())
                .put("available", s.available())
                .put("internally_reserved", s.internallyReserved())
                .put("allocated", s.allocated())
                .put("data_stored", s.dataStored())
                .put("data_compressed", s.dataCompressed())
                .put("data_compressed_allocated", s.dataCompressedAllocated())
                .put("data_compressed_original", s.dataCompressedOriginal())
                .put("omap_allocated", s.omapAllocated())
                .put("internal_metadata", s.internalMetadata());
    }

    static List<Object> pgStats(Map<PgId, PgStats> pgs) {
        PgListingLimit.JSON.check(pgs.size());
        return Json.list(
                pgs.entrySet(),
                e -> Json.object().put("pgid", e.getKey().toString()).putAll(PgDump.stats(e.getValue())));
    }

    private static Json brief(PgId pg, PgStats s) {
        return Json.object()
                .put("pgid", pg.toString())
                .put("state", PgState.names(s.state()))
                .put("up", s.mapping().up())
                .put("acting", s.mapping().acting())
                .put("up_primary", s.mapping().upPrimary())
                .put("acting_primary", s.mapping().actingPrimary());
    }

    private static Json osd(OsdStat s) {
        return Json.object()
                .put("up_from", Integer.toUnsignedLong(s.upFrom()))
                .put("seq", s.sequence())
                .put("num_pgs", s.pgs())
                .put("num_osds", s.osds())
                .put("num_per_pool_osds", s.perPoolOsds())
                .put("num_per_pool_omap_osds", s.perPoolOmapOsds())
                .put("kb", s.statfs().total() >> 10)
                .put("kb_used", s.statfs().usedRaw() >> 10)
                .put("kb_used_data", s.statfs().allocated() >> 10)
                .put("kb_used_omap", s.statfs().omapAllocated() >> 10)
                .put("kb_used_meta", s.statfs().internalMetadata() >> 10)
                .put("kb_avail", s.statfs().available() >> 10)
                .put("statfs", statfs(s.statfs()))
                .put("hb_peers", s.heartbeatPeers())
                .put("snap_trim_queue_len", s.snapTrimQueueLength())
                .put("num_snap_trimming", s.snapTrimming())
                .put("num_shards_repaired", s.shardsRepaired())
                .put(
                        "op_queue_age_hist",
                        Json.object()
                                .put("histogram", s.opQueueAges())
                                .put("upper_bound", 1L << s.opQueueAges().size()))
                .put("perf_stat", latencies(s))
                .put("alerts", List.of())
                .put("network_ping_times", HeartbeatPingDump.peers(s));
    }

    /** Returns the latencies of an OSD's store. */
    public static Json latencies(OsdStat s) {
        return Json.object()
                .put("commit_latency_ms", s.commitLatencyMs())
                .put("apply_latency_ms", s.applyLatencyMs())
                .put("commit_latency_ns", s.commitLatencyMs() * 1_000_000L)
                .put("apply_latency_ns", s.applyLatencyMs() * 1_000_000L);
    }

    /**
     * Returns the summed statistics of some PGs in the JSON format of {@code pg dump}.
     *
     * @param stores the number of OSDs whose usage is summed in {@code space}
     */
    private static Json totals(ObjectStats sum, Collection<PgStats> pgs, StoreStatfs space, int stores) {
        return Json.object()
                .put("stat_sum", PgDump.sum(sum))
                .put("store_stats", statfs(space))
                .put("log_size", sum(pgs, PgStats::logSize))
                .put("ondisk_log_size", sum(pgs, PgStats::ondiskLogSize))
                .put("up", sum(pgs, s -> s.mapping().up().size()))
                .put("acting", sum(pgs, s -> s.mapping().acting().size()))
                .put("num_store_stats", stores);
    }

    static long sum(Collection<PgStats> pgs, ToLongFunction<PgStats> value) {
        return pgs.stream().mapToLong(value).sum();
    }

    private static List<Object> pools(PgMap map, OsdMap osdmap) {
        return Json.list(osdmap.pools().keySet(), id -> {
            Collection<PgStats> pgs = map.statsOfPool(id);
            StoreStatfs space = map.poolSpace(id);
            Json totals = space == null
                    ? totals(map.pool(id), pgs, StoreStatfs.ZERO, 0)
                    : totals(map.pool(id), pgs, space, map.osds().size());
            return Json.object().put("poolid", id).put("num_pg", pgs.size()).putAll(totals);
        });
    }

    private static List<Object> osds(PgMap map) {
        return Json.list(
                map.osds().reversed().entrySet(),
                e -> Json.object().put("osd", e.getKey()).putAll(osd(e.getValue())));
    }

    private static Json osdSum(PgMap map, OsdMap osdmap) {
        return osdSum(map.osds().values(), map.space(osdmap));
    }

    private static Json osdSum(Collection<OsdStat> osds, StoreStatfs space) {
        int pgs = osds.stream().mapToInt(OsdStat::pgs).sum();
        int count = osds.size();
        return osd(new OsdStat(
                space, 0, 0, List.of(), List.of(), 0, 0, 0, 0, pgs, Map.of(), 0, count, count, count, Map.of()));
    }

    /** Returns the sums over the OSDs of each device class. */
    private static Json osdSumByClass(PgMap map, AbstractCrushMap crush) {
        TreeMap<String, List<OsdStat>> byClass = new TreeMap<>();
        map.osds().forEach((osd, stat) -> {
            String deviceClass = crush.itemClass(osd);
            if (deviceClass != null) {
                byClass.computeIfAbsent(deviceClass, c -> new ArrayList<>()).add(stat);
            }
        });
        Json json = Json.object();
        byClass.forEach((deviceClass, stats) -> json.put(
                deviceClass,
                osdSum(stats, stats.stream().map(OsdStat::statfs).reduce(StoreStatfs.ZERO, StoreStatfs::plus))));
        return json;
    }

    /** Returns the part of {@code ceph report} about placement groups and OSDs. Ceph: PGMapDigest::dump. */
    public static Json digest(PgMap map, OsdMap osdmap, AbstractCrushMap crush) {
        return Json.object()
                .put("num_pg", map.pgStats().size())
                .put("num_pg_active", map.count(state -> (state & PgState.ACTIVE) != 0))
                .put("num_pg_unknown", map.count(state -> state == 0))
                .put("num_osd", map.osds().size())
                .put("pool_sum", totals(map.total(), map.pgStats().values(), StoreStatfs.ZERO, 0))
                .put("osd_sum", osdSum(map, osdmap))
                .put("osd_sum_by_class", osdSumByClass(map, crush))
                .put("pool_stats", pools(map, osdmap))
                .put(
                        "osd_stats",
                        Json.list(
                                map.osds().entrySet(),
                                e -> Json.object()
                                        .put("osd", e.getKey())
                                        .put("seq", e.getValue().sequence())))
                .put("num_pg_by_state", CommandOutputFormats.pairs(map.states(), "state", "num"))
                .put("num_pg_by_osd", pgsByOsd(map));
    }

    private static List<Object> pgsByOsd(PgMap map) {
        TreeMap<Integer, int[]> byOsd = new TreeMap<>();
        map.osds().keySet().forEach(osd -> byOsd.put(osd, new int[3]));
        for (PgStats s : map.pgStats().values()) {
            int primary = s.mapping().actingPrimary();
            List<Integer> acting = s.mapping().acting();
            for (int osd : acting) {
                int[] counts = byOsd.computeIfAbsent(osd, o -> new int[3]);
                counts[0] += osd == primary ? 1 : 0;
                counts[1]++;
            }
            for (int osd : s.mapping().up()) {
                if (!acting.contains(osd)) {
                    byOsd.computeIfAbsent(osd, o -> new int[3])[2]++;
                }
            }
        }
        byOsd.remove(CrushMapper.NONE);
        return Json.list(
                byOsd.entrySet(),
                e -> Json.object()
                        .put("osd", e.getKey())
                        .put("num_primary_pg", e.getValue()[0])
                        .put("num_acting_pg", e.getValue()[1])
                        .put("num_up_not_acting_pg", e.getValue()[2]));
    }

    private static Json head(PgMap map, OsdMap osdmap) {
        return Json.object()
                .put("version", map.version())
                .put("stamp", TimeFormats.iso(map.stamp()))
                .put("last_osdmap_epoch", 0)
                .put("last_pg_scan", 0)
                .put("pg_stats_sum", totals(map.total(), map.pgStats().values(), StoreStatfs.ZERO, 0))
                .put("osd_stats_sum", osdSum(map, osdmap))
                .put("pg_stats_delta", delta(map));
    }

    private static Json delta(PgMap map) {
        PgStatsDelta d = map.delta(null);
        return totals(d.stats(), List.of(), StoreStatfs.ZERO, 0)
                .put("stamp_delta", String.format(java.util.Locale.ROOT, "%.6f", d.seconds()));
    }

    static Json dump(PgMap map, OsdMap osdmap, List<String> what) {
        if (what.contains("all")) {
            Json all = head(map, osdmap)
                    .put("pg_stats", pgStats(map.pgStats()))
                    .put("pool_stats", pools(map, osdmap))
                    .put("osd_stats", osds(map))
                    .put("pool_statfs", List.of());
            return Json.object().put("pg_map", all);
        }
        Json json = Json.object();
        if (what.contains("summary") || what.contains("sum")) {
            json.put("pg_map", head(map, osdmap));
        }
        if (what.contains("delta")) {
            json.put("delta", Json.object().put("pg_stats_delta", delta(map)));
        }
        if (what.contains("pools")) {
            json.put("pool_stats", pools(map, osdmap));
        }
        if (what.contains("osds")) {
            json.put("osd_stats", osds(map)).put("pool_statfs", List.of());
        }
        if (what.contains("pgs")) {
            json.put("pg_stats", pgStats(map.pgStats()));
        }
        if (what.contains("pgs_brief")) {
            json.put("pg_stats", Json.list(map.pgStats().entrySet(), e -> brief(e.getKey(), e.getValue())));
        }
        return json;
    }
}
