package io.spirula.common.clusterstats;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.command.TableColumns;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The answer to {@code ceph df}: the space of the cluster and of each pool. Source: PGMapDigest::dump_cluster_stats and
 * dump_pool_stats_full.
 */
public record DfReport(OsdMap map, PgMapDigest digest) {
    /** The space usage of one pool. */
    private record PoolRow(String name, long id, PgPool pool, PoolSpaceUsage space, ObjectStats stats) {}

    public CommandHandlerResult answer(CommandInvocation call) {
        boolean detail = call.string("detail", "").equals("detail");
        return CommandOutputFormats.of(call, () -> text(detail), () -> json(detail));
    }

    private Map<String, StoreStatfs> byClass() {
        CrushMap crush = map.crushMap();
        Map<String, StoreStatfs> sums = new TreeMap<>();
        for (Map.Entry<Integer, OsdStat> e : digest.osds().entrySet()) {
            if (map.isIn(e.getKey())) {
                String name = crush.itemClass(e.getKey());
                sums.merge(name == null ? "" : name, e.getValue().statfs(), StoreStatfs::plus);
            }
        }
        return sums;
    }

    private List<PoolRow> pools() {
        List<PoolRow> all = new ArrayList<>();
        map.pools().forEach((id, pool) -> {
            ObjectStats stats = digest.pool(id).stats();
            all.add(new PoolRow(String.valueOf(map.poolName(id)), id, pool, PoolSpaceUsage.of(map, digest, id), stats));
        });
        return all;
    }

    private static Json spaceJson(StoreStatfs s) {
        return Json.object()
                .put("total_bytes", s.total())
                .put("total_avail_bytes", s.available())
                .put("total_used_bytes", s.used())
                .put("total_used_raw_bytes", s.usedRaw())
                .put("total_used_raw_ratio", s.total() == 0 ? 0.0 : (double) ((float) s.usedRaw() / s.total()));
    }

    private Json json(boolean detail) {
        Json classes = Json.object();
        byClass().forEach((name, s) -> classes.put(name, spaceJson(s)));
        return Json.object()
                .put("stats", totals())
                .put("stats_by_class", classes)
                .put("pools", pools(detail));
    }

    /** Returns the space of the whole cluster. */
    public Json totals() {
        int osds = digest.osds().size();
        return spaceJson(digest.space(map))
                .put("num_osds", osds)
                .put("num_per_pool_osds", osds)
                .put("num_per_pool_omap_osds", osds);
    }

    /** Returns the space of each pool. */
    public List<Object> pools(boolean detail) {
        return Json.list(pools(), p -> poolJson(p, detail));
    }

    private static Json poolJson(PoolRow p, boolean detail) {
        Json s = Json.object().put("stored", p.space.stored());
        if (detail) {
            s.put("stored_data", p.space.storedData()).put("stored_omap", p.space.storedOmap());
        }
        s.put("objects", p.stats.get(Counter.OBJECTS))
                .put("kb_used", (p.space.used() + 1023) / 1024)
                .put("bytes_used", p.space.used());
        if (detail) {
            s.put("data_bytes_used", p.space.raw().allocated())
                    .put("omap_bytes_used", p.space.raw().omapAllocated());
        }
        s.put("percent_used", (double) (float) p.space.percent()).put("max_avail", p.space.available());
        if (detail) {
            s.put("quota_objects", p.pool.quotaMaxObjects())
                    .put("quota_bytes", p.pool.quotaMaxBytes())
                    .put("dirty", p.pool.isTier() ? p.stats.get(Counter.OBJECTS_DIRTY) : 0)
                    .put("rd", p.stats.get(Counter.READS))
                    .put("rd_bytes", p.stats.get(Counter.READ_KIB) << 10)
                    .put("wr", p.stats.get(Counter.WRITES))
                    .put("wr_bytes", p.stats.get(Counter.WRITE_KIB) << 10)
                    .put("compress_bytes_used", p.space.raw().dataCompressedAllocated())
                    .put("compress_under_bytes", p.space.raw().dataCompressedOriginal())
                    .put("stored_raw", (long) (p.space.stored() * p.space.rate()))
                    .put("avail_raw", (long) (p.space.available() * p.space.rate()));
        }
        return Json.object().put("name", p.name).put("id", p.id).put("stats", s);
    }

    private static String percent(double ratio) {
        return ratio == 0 ? "0" : String.format(Locale.ROOT, "%.2f", ratio * 100);
    }

    private String text(boolean detail) {
        List<Map.Entry<String, StoreStatfs>> classes = new ArrayList<>(byClass().entrySet());
        classes.add(Map.entry("TOTAL", digest.space(map)));
        TextTable raw = new TableColumns<Map.Entry<String, StoreStatfs>>(TextTable.Align.RIGHT)
                .left("CLASS", Map.Entry::getKey)
                .right("SIZE", e -> NumberFormats.bytes(e.getValue().total()))
                .right("AVAIL", e -> NumberFormats.bytes(e.getValue().available()))
                .right("USED", e -> NumberFormats.bytes(e.getValue().used()))
                .right("RAW USED", e -> NumberFormats.bytes(e.getValue().usedRaw()))
                .right("%RAW USED", e -> percentUsed(e.getValue()))
                .fill(classes);
        return "--- RAW STORAGE ---\n" + raw + " \n--- POOLS ---\n"
                + poolColumns(detail).fill(pools());
    }

    private static String percentUsed(StoreStatfs s) {
        return percent(s.total() == 0 ? 0 : (double) s.usedRaw() / s.total());
    }

    private static TableColumns<PoolRow> poolColumns(boolean detail) {
        TableColumns<PoolRow> columns = new TableColumns<PoolRow>(TextTable.Align.RIGHT)
                .left("POOL", p -> p.name)
                .right("ID", p -> p.id)
                .right("PGS", p -> p.pool.pgNum());
        size(columns, "STORED", PoolSpaceUsage::storedData, PoolSpaceUsage::storedOmap, detail);
        columns.right("OBJECTS", p -> NumberFormats.count(p.stats.get(Counter.OBJECTS)));
        size(columns, "USED", s -> s.raw().allocated(), s -> s.raw().omapAllocated(), detail);
        columns.right("%USED", p -> percent(p.space.percent()))
                .right("MAX AVAIL", p -> NumberFormats.bytes(p.space.available()));
        if (detail) {
            columns.right("QUOTA OBJECTS", p -> quota(p.pool.quotaMaxObjects(), false))
                    .right("QUOTA BYTES", p -> quota(p.pool.quotaMaxBytes(), true))
                    .right(
                            "DIRTY",
                            p -> p.pool.isTier() ? NumberFormats.count(p.stats.get(Counter.OBJECTS_DIRTY)) : "N/A")
                    .right("USED COMPR", p -> NumberFormats.bytes(p.space.raw().dataCompressedAllocated()))
                    .right("UNDER COMPR", p -> NumberFormats.bytes(p.space.raw().dataCompressedOriginal()));
        }
        return columns;
    }

    /**
     * Adds a size column to the pool table of {@code ceph df}. With {@code detail}, also adds its (DATA) and (OMAP)
     * columns.
     */
    private static void size(
            TableColumns<PoolRow> columns,
            String heading,
            ToLongFunction<PoolSpaceUsage> data,
            ToLongFunction<PoolSpaceUsage> omap,
            boolean detail) {
        columns.right(heading, p -> NumberFormats.bytes(data.applyAsLong(p.space) + omap.applyAsLong(p.space)));
        if (detail) {
            columns.right("(DATA)", p -> NumberFormats.bytes(data.applyAsLong(p.space)))
                    .right("(OMAP)", p -> NumberFormats.bytes(omap.applyAsLong(p.space)));
        }
    }

    private static String quota(long value, boolean bytes) {
        return value == 0 ? "N/A" : bytes ? NumberFormats.bytes(value) : NumberFormats.count(value);
    }
}
