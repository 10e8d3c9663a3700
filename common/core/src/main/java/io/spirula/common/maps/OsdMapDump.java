package io.spirula.common.maps;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.pool.PgPoolText;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.IntervalSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Writes an OSD map as structured output: {@code ceph osd dump --format json}. Source: OSDMap::dump (osd/OSDMap.cc).
 */
record OsdMapDump(OsdMap map, Formatter f) {
    /** Writes the map into the formatter's current object. */
    void all(LongConsumer morePerPool) {
        head();
        pools(morePerPool);
        osds();
        placement();
        rest();
    }

    private void head() {
        f.putUnsigned("epoch", map.epoch).put("fsid", map.fsid.toString());
        f.put("created", TimeFormats.local(map.created)).put("modified", TimeFormats.local(map.modified));
        f.put("last_up_change", TimeFormats.local(map.lastUpChange));
        f.put("last_in_change", TimeFormats.local(map.lastInChange));
        List<String> flags = OsdMapFlag.names(map.flags);
        f.put("flags", String.join(",", flags)).putUnsigned("flags_num", map.flags & ~OsdMapFlag.READ_ONLY_PGS);
        f.array("flags_set", () -> bitNames().forEach(flag -> f.put("flag", flag)));
        f.putUnsigned("crush_version", map.crushVersion);
        f.put("full_ratio", (double) map.fullRatio);
        f.put("backfillfull_ratio", (double) map.backfillfullRatio);
        f.put("nearfull_ratio", (double) map.nearfullRatio);
        f.put("cluster_snapshot", map.clusterSnapshot);
        f.put("pool_max", map.poolMax).put("max_osd", map.maxOsd());
        f.put("require_min_compat_client", map.requireMinCompatClient.toString());
        f.put("min_compat_client", map.minCompatClient().toString());
        f.put("require_osd_release", map.requireOsdRelease.toString());
    }

    /** Returns the names of the OSD map's flags that are set. A flag without a name yields an empty string. */
    private TreeSet<String> bitNames() {
        TreeSet<String> names = new TreeSet<>();
        for (int bits = map.flags & ~OsdMapFlag.READ_ONLY_PGS; bits != 0; bits &= bits - 1) {
            names.add(String.join(",", OsdMapFlag.names(Integer.lowestOneBit(bits))));
        }
        return names;
    }

    private void pools(LongConsumer more) {
        f.array(
                "pools",
                () -> map.pools.forEach((id, pool) -> f.object("pool", () -> {
                    f.put("pool", id).put("pool_name", map.poolNames.getOrDefault(id, "<unknown>"));
                    PgPoolText.dump(pool, f);
                    more.accept(id);
                })));
    }

    private void osds() {
        List<Integer> existing =
                IntStream.range(0, map.maxOsd()).filter(map::exists).boxed().toList();
        f.objects("osds", "osd_info", existing, this::osd);
        f.objects("osd_xinfo", "osd_info", existing, this::xinfo);
    }

    /** Writes one OSD into the formatter's current object. */
    void osd(int number) {
        OsdMapEntry osd = map.osd(number);
        f.put("osd", number).put("uuid", osd.uuid().toString());
        f.put("up", osd.isUp() ? 1 : 0).put("in", osd.isIn() ? 1 : 0);
        f.put("weight", OsdMapPrinter.share(osd.weight()));
        f.put("primary_affinity", OsdMapPrinter.share(osd.primaryAffinity()));
        OsdInfo info = osd.info();
        f.putUnsigned("last_clean_begin", info.lastCleanBegin()).putUnsigned("last_clean_end", info.lastCleanEnd());
        f.putUnsigned("up_from", info.upFrom()).putUnsigned("up_thru", info.upThru());
        f.putUnsigned("down_at", info.downAt()).putUnsigned("lost_at", info.lostAt());
        ClusterMapDumpFormats.dump(f, "public_addrs", osd.client());
        ClusterMapDumpFormats.dump(f, "cluster_addrs", osd.cluster());
        ClusterMapDumpFormats.dump(f, "heartbeat_back_addrs", osd.heartbeatBack());
        ClusterMapDumpFormats.dump(f, "heartbeat_front_addrs", osd.heartbeatFront());
        f.put("public_addr", ClusterMapDumpFormats.legacy(osd.client()));
        f.put("cluster_addr", ClusterMapDumpFormats.legacy(osd.cluster()));
        f.put("heartbeat_back_addr", ClusterMapDumpFormats.legacy(osd.heartbeatBack()));
        f.put("heartbeat_front_addr", ClusterMapDumpFormats.legacy(osd.heartbeatFront()));
        f.array("state", () -> new TreeSet<>(OsdState.names(osd.state())).forEach(s -> f.put("state", s)));
    }

    private void xinfo(int number) {
        OsdXInfo xinfo = map.osd(number).xinfo();
        f.put("osd", number).put("down_stamp", TimeFormats.local(xinfo.downStamp()));
        f.put("laggy_probability", (double) xinfo.laggyProbability());
        f.put("laggy_interval", xinfo.laggyInterval());
        f.put("features", xinfo.features()).putUnsigned("old_weight", xinfo.oldWeight());
        f.put("last_purged_snaps_scrub", TimeFormats.local(xinfo.lastPurgedSnapsScrub()));
        f.putUnsigned("dead_epoch", xinfo.deadEpoch());
    }

    private void placement() {
        f.array("pg_upmap", () -> map.pgUpmap.forEach((pg, osds) -> osdsOf(pg.toString(), osds)));
        f.objects("pg_upmap_items", "mapping", map.pgUpmapItems.entrySet(), upmap -> {
            f.put("pgid", upmap.getKey().toString());
            f.objects("mappings", "mapping", upmap.getValue(), item -> {
                f.put("from", item.from()).put("to", item.to());
            });
        });
        if (!map.pgUpmapPrimaries.isEmpty()) {
            f.objects("pg_upmap_primaries", "primary_mapping", map.pgUpmapPrimaries.entrySet(), primary -> {
                f.put("pgid", primary.getKey().toString()).put("primary_osd", primary.getValue());
            });
        }
        f.array("pg_temp", () -> map.pgTemp.forEach((pg, osds) -> osdsOf(pg.toString(), osds)));
        // Ceph opens no object here.
        f.array(
                "primary_temp",
                () -> map.primaryTemp.forEach(
                        (pg, osd) -> f.put("pgid", pg.toString()).put("osd", osd)));
    }

    private void osdsOf(String pg, List<Integer> osds) {
        f.object("osds", () -> {
            f.put("pgid", pg);
            f.array("osds", () -> osds.forEach(osd -> f.put("osd", osd)));
        });
    }

    private void rest() {
        blocklist("blocklist", map.blocklist);
        blocklist("range_blocklist", map.rangeBlocklist);
        f.object(
                "erasure_code_profiles",
                () -> map.erasureCodeProfiles.forEach(
                        (name, profile) -> f.object(name, () -> profile.forEach(f::put))));
        snaps("removed_snaps_queue", map.removedSnapsQueue);
        snaps("new_removed_snaps", map.newRemovedSnaps);
        snaps("new_purged_snaps", map.newPurgedSnaps);
        states("crush_node_flags", map.crushNodeFlags, map.crushMap().itemNames());
        states("device_class_flags", map.deviceClassFlags, map.crushMap().classNames());
        StretchMode stretch = map.stretchMode;
        f.object("stretch_mode", () -> {
            f.put("stretch_mode_enabled", stretch.enabled());
            f.putUnsigned("stretch_bucket_count", stretch.bucketCount());
            f.putUnsigned("degraded_stretch_mode", stretch.degraded());
            f.putUnsigned("recovering_stretch_mode", stretch.recovering());
            f.put("stretch_mode_bucket", stretch.bucket());
        });
    }

    private void blocklist(String name, Map<EntityAddr, Instant> list) {
        f.object(
                name,
                () -> OsdMapPrinter.sortedByText(list).forEach((addr, until) -> f.put(addr, TimeFormats.local(until))));
    }

    private void snaps(String name, NavigableMap<Long, IntervalSet> byPool) {
        f.objects(name, "pool", byPool.entrySet(), pool -> {
            f.put("pool", pool.getKey());
            f.objects("snaps", "interval", pool.getValue().ranges().entrySet(), range -> {
                f.putUnsigned("begin", range.getKey()).putUnsigned("length", range.getValue());
            });
        });
    }

    private void states(String section, Map<Integer, Integer> bitsById, Map<Integer, String> names) {
        f.openObject(section);
        bitsById.forEach((id, bits) -> {
            String name = names.getOrDefault(id, id.toString());
            f.array(name, () -> new TreeSet<>(OsdState.names(bits)).forEach(s -> f.put("flag", s)));
        });
        f.close();
    }
}
