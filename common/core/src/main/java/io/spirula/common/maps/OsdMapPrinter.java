package io.spirula.common.maps;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.pool.PgPoolText;
import io.spirula.common.types.EntityAddr;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Formats an OSD map as the text of {@code ceph osd dump}. Source: OSDMap::print (osd/OSDMap.cc). */
final class OsdMapPrinter {
    private OsdMapPrinter() {}

    static String print(OsdMap map) {
        StringBuilder out = new StringBuilder();
        head(map, out);
        out.append(pools(map)).append('\n');
        out.append("max_osd ").append(map.maxOsd()).append('\n');
        IntStream.range(0, map.maxOsd()).filter(map::exists).forEach(i -> line(out, osd(i, map.osd(i))));
        out.append('\n');
        map.pgUpmap.forEach((pg, osds) -> line(out, "pg_upmap", pg, ClusterMapDumpFormats.list(osds)));
        map.pgUpmapItems.forEach((pg, items) -> line(
                out,
                "pg_upmap_items",
                pg,
                ClusterMapDumpFormats.list(
                        items.stream().map(i -> i.from() + "," + i.to()).toList())));
        map.pgUpmapPrimaries.forEach((pg, osd) -> line(out, "pg_upmap_primary", pg, osd));
        map.pgTemp.forEach((pg, osds) -> line(out, "pg_temp", pg, ClusterMapDumpFormats.list(osds)));
        map.primaryTemp.forEach((pg, osd) -> line(out, "primary_temp", pg, osd));
        sortedByText(map.blocklist)
                .forEach((addr, until) -> line(out, "blocklist", addr, "expires", TimeFormats.local(until)));
        sortedByText(map.rangeBlocklist)
                .forEach((addr, until) -> line(out, "range blocklist", addr, "expires", TimeFormats.local(until)));
        return out.toString();
    }

    private static void head(OsdMap map, StringBuilder out) {
        line(out, "epoch", Integer.toUnsignedString(map.epoch));
        line(out, "fsid", map.fsid);
        line(out, "created", TimeFormats.local(map.created));
        line(out, "modified", TimeFormats.local(map.modified));
        line(out, "flags", String.join(",", OsdMapFlag.names(map.flags)));
        line(out, "crush_version", map.crushVersion);
        line(out, "full_ratio", NumberFormats.plain(map.fullRatio));
        line(out, "backfillfull_ratio", NumberFormats.plain(map.backfillfullRatio));
        line(out, "nearfull_ratio", NumberFormats.plain(map.nearfullRatio));
        if (map.requireMinCompatClient != CephRelease.UNKNOWN) {
            line(out, "require_min_compat_client", map.requireMinCompatClient);
        }
        line(out, "min_compat_client", map.minCompatClient());
        if (map.requireOsdRelease != CephRelease.UNKNOWN) {
            line(out, "require_osd_release", map.requireOsdRelease);
        }
        line(out, "stretch_mode_enabled", map.stretchMode.enabled());
        if (map.stretchMode.enabled()) {
            line(out, "stretch_bucket_count", map.stretchMode.bucketCount());
            line(out, "degraded_stretch_mode", map.stretchMode.degraded());
            line(out, "recovering_stretch_mode", map.stretchMode.recovering());
            line(out, "stretch_mode_bucket", map.stretchMode.bucket());
        }
        if (!map.clusterSnapshot.isEmpty()) {
            line(out, "cluster_snapshot", map.clusterSnapshot);
        }
        out.append('\n');
    }

    /** Returns the text of {@code ceph osd pool ls detail}. */
    static String pools(OsdMap map) {
        StringBuilder out = new StringBuilder();
        map.pools.forEach((id, pool) ->
                PgPoolText.print(id, map.poolNames.getOrDefault(id, "<unknown>"), pool, map.removedSnapsQueue, out));
        return out.toString();
    }

    /** Returns the line of one OSD. */
    static String osd(int number, OsdMapEntry osd) {
        StringBuilder out = new StringBuilder("osd.").append(number);
        out.append(osd.isUp() ? " up  " : " down").append(osd.isIn() ? " in " : " out");
        out.append(" weight ").append(NumberFormats.plain(share(osd.weight())));
        if (osd.primaryAffinity() != OsdMapEntry.DEFAULT_AFFINITY) {
            out.append(" primary_affinity ").append(NumberFormats.plain(share(osd.primaryAffinity())));
        }
        info(osd.info(), out);
        out.append(' ').append(ClusterMapDumpFormats.addrs(osd.client()));
        out.append(' ').append(ClusterMapDumpFormats.addrs(osd.cluster()));
        out.append(' ').append(String.join(",", new TreeSet<>(OsdState.names(osd.state()))));
        if (!osd.uuid().isZero()) {
            out.append(' ').append(osd.uuid());
        }
        return out.toString();
    }

    private static void info(OsdInfo info, StringBuilder out) {
        out.append(" up_from ").append(Integer.toUnsignedString(info.upFrom()));
        out.append(" up_thru ").append(Integer.toUnsignedString(info.upThru()));
        out.append(" down_at ").append(Integer.toUnsignedString(info.downAt()));
        out.append(" last_clean_interval [").append(Integer.toUnsignedString(info.lastCleanBegin()));
        out.append(',').append(Integer.toUnsignedString(info.lastCleanEnd())).append(')');
        if (info.lostAt() != 0) {
            out.append(" lost_at ").append(Integer.toUnsignedString(info.lostAt()));
        }
    }

    /** Converts a 16.16 fixed-point number with single precision, as Ceph does. */
    static double share(int fixedPoint) {
        return Integer.toUnsignedLong(fixedPoint) / (float) OsdMapEntry.IN;
    }

    /** Sorts a blocklist by the text of its addresses. Ceph's order depends on its hash table. */
    static NavigableMap<String, Instant> sortedByText(Map<EntityAddr, Instant> list) {
        NavigableMap<String, Instant> sorted = new TreeMap<>();
        list.forEach((addr, until) -> sorted.put(ClusterMapDumpFormats.addr(addr), until));
        return sorted;
    }

    private static void line(StringBuilder out, Object... words) {
        for (int i = 0; i < words.length; i++) {
            out.append(i == 0 ? "" : " ").append(words[i]);
        }
        out.append('\n');
    }
}
