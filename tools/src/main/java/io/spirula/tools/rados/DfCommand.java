package io.spirula.tools.rados;

import static io.spirula.tools.rados.RadosInvocation.fetch;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.format.TextTable;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.stats.PoolStats;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.ClusterStat;
import io.spirula.librados.PoolUsage;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/** The command {@code rados df}, which prints the space usage of pools and of the cluster. */
final class DfCommand {
    /**
     * One statistic of a pool, with its JSON name and its column heading. The table omits statistics with an empty
     * heading.
     */
    private record PoolStatColumn(String name, String heading, long value) {
        String text() {
            return name.contains("bytes") ? NumberFormats.bytes(value) : Long.toString(value);
        }
    }

    private DfCommand() {}

    static void df(RadosInvocation s) {
        String only = s.arguments().find("pool");
        List<String> pools = only == null ? s.rados().pools().stream().sorted().toList() : List.of(only);
        PoolUsage usage = fetch("error fetching pool stats", () -> {
            pools.forEach(s.rados()::poolId);
            return s.rados().poolUsage(pools);
        });
        ClusterStat cluster = s.rados().clusterStat();
        String format = s.arguments().get("format", "plain");
        if (format.equals("plain")) {
            plain(s.out(), pools, usage, cluster);
        } else {
            json(s, pools, usage, cluster, format.equals("json-pretty"));
        }
    }

    private static List<PoolStatColumn> figures(PoolStats all, long used) {
        ObjectStats sum = all.stats();
        var store = all.storeStats();
        return List.of(
                new PoolStatColumn("size_bytes", "USED", used),
                new PoolStatColumn("size_kb", "", (used + 1023) / 1024),
                new PoolStatColumn("num_objects", "OBJECTS", sum.get(Counter.OBJECTS)),
                new PoolStatColumn("num_object_clones", "CLONES", sum.get(Counter.OBJECT_CLONES)),
                new PoolStatColumn("num_object_copies", "COPIES", sum.get(Counter.OBJECT_COPIES)),
                new PoolStatColumn(
                        "num_objects_missing_on_primary",
                        "MISSING_ON_PRIMARY",
                        sum.get(Counter.OBJECTS_MISSING_ON_PRIMARY)),
                new PoolStatColumn("num_objects_unfound", "UNFOUND", sum.get(Counter.OBJECTS_UNFOUND)),
                new PoolStatColumn("num_objects_degraded", "DEGRADED", sum.get(Counter.OBJECTS_DEGRADED)),
                new PoolStatColumn("read_ops", "RD_OPS", sum.get(Counter.READS)),
                new PoolStatColumn("read_bytes", "RD", sum.get(Counter.READ_KIB) * 1024),
                new PoolStatColumn("write_ops", "WR_OPS", sum.get(Counter.WRITES)),
                new PoolStatColumn("write_bytes", "WR", sum.get(Counter.WRITE_KIB) * 1024),
                new PoolStatColumn("compress_bytes_used", "USED COMPR", store.dataCompressedAllocated()),
                new PoolStatColumn("compress_under_bytes", "UNDER COMPR", store.dataCompressedOriginal()));
    }

    private static Stream<PoolStatColumn> columns(PoolStats all, long used) {
        return figures(all, used).stream().filter(figure -> !figure.heading.isEmpty());
    }

    private static void plain(PrintStream out, List<String> pools, PoolUsage usage, ClusterStat cluster) {
        TextTable table = new TextTable("POOL_NAME");
        columns(PoolStats.ZERO, 0).forEach(c -> table.column(c.heading, TextTable.Align.RIGHT, TextTable.Align.RIGHT));
        for (String pool : pools) {
            Stream<PoolStatColumn> cells = columns(ClusterAccess.statistics(usage, pool), usage.usedBytes(pool));
            table.row(Stream.concat(Stream.of(pool), cells.map(PoolStatColumn::text))
                    .toList());
        }
        out.println(table);
        out.println("total_objects    " + cluster.objects());
        out.println("total_used       " + NumberFormats.bytes(cluster.usedKib() * 1024));
        out.println("total_avail      " + NumberFormats.bytes(cluster.availableKib() * 1024));
        out.println("total_space      " + NumberFormats.bytes(cluster.totalKib() * 1024));
    }

    private static void json(
            RadosInvocation s, List<String> pools, PoolUsage usage, ClusterStat cluster, boolean pretty) {
        JsonFormatter f = pretty ? JsonFormatter.pretty() : JsonFormatter.compact();
        f.openObject("stats").openArray("pools");
        for (String pool : pools) {
            f.openObject("pool").put("name", pool).put("id", s.rados().poolId(pool));
            figures(ClusterAccess.statistics(usage, pool), usage.usedBytes(pool))
                    .forEach(n -> f.put(n.name, n.value));
            f.close();
        }
        f.close()
                .put("total_objects", cluster.objects())
                .put("total_used", cluster.usedKib())
                .put("total_avail", cluster.availableKib())
                .put("total_space", cluster.totalKib());
        s.out().print(f.close());
    }
}
