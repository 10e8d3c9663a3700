package io.spirula.mgr.prometheus;

import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/** Writes the metrics of pools and their placement groups. */
record PoolMetrics(ClusterSnapshot state, List<LabeledPoolStats> pools, PrometheusTextWriter page) {
    record LabeledPoolStats(Labels labels, PgPool pool, ObjectStats stats, PoolSpaceUsage space) {}

    static PoolMetrics of(ClusterSnapshot state, PrometheusTextWriter page) {
        List<LabeledPoolStats> pools = new ArrayList<>();
        state.osdmap().pools().forEach((id, pool) -> {
            ObjectStats stats = state.pools().getOrDefault(id, ObjectStats.ZERO);
            PoolSpaceUsage space = PoolSpaceUsage.of(
                    state.osdmap(), pool, stats, state.poolSpaces().get(id), state.osdStats());
            pools.add(new LabeledPoolStats(pool(id), pool, stats, space));
        });
        return new PoolMetrics(state, pools, page);
    }

    private static Labels pool(long id) {
        return Labels.of("pool_id", Long.toString(id));
    }

    private void metadata() {
        page.family("ceph_pool_metadata", MetricType.GAUGE, "Pools' metadata");
        state.osdmap().pools().forEach((id, pool) -> {
            Object compression = pool.options().value("compression_mode");
            page.sample(
                    Labels.of(
                            "pool_id", Long.toString(id),
                            "name", String.valueOf(state.osdmap().poolName(id)),
                            "type", pool.isErasure() ? "erasure" : "replicated",
                            "description", description(pool),
                            "compression_mode", compression == null ? "none" : compression.toString()),
                    1);
        });
    }

    private String description(PgPool pool) {
        if (!pool.isErasure()) {
            return "replica:" + pool.size();
        }
        Map<String, String> profile = state.osdmap().erasureCodeProfiles().get(pool.erasureCodeProfile());
        return profile == null ? "ec:unknown" : "ec:" + profile.get("k") + "+" + profile.get("m");
    }

    void write() {
        metadata();
        gauge("max_avail", "Bytes that the pool can still store", p -> p.space.available());
        gauge("avail_raw", "Raw space that the pool can still use", p -> (long) (p.space.available() * p.space.rate()));
        gauge("stored", "Bytes of data", p -> p.space.stored());
        gauge("stored_raw", "Bytes of data with all copies", p -> (long) (p.space.stored() * p.space.rate()));
        gauge("bytes_used", "Space used in all stores", p -> p.space.used());
        page.family("ceph_pool_percent_used", MetricType.GAUGE, "Used share of the pool's space, from 0 to 1");
        pools.forEach(p -> page.sample(p.labels, p.space.percent()));
        gauge("objects", "Number of objects", p -> p.stats.get(Counter.OBJECTS));
        gauge(
                "dirty",
                "Changed objects of a cache tier",
                p -> p.pool.isTier() ? p.stats.get(Counter.OBJECTS_DIRTY) : 0);
        gauge("quota_bytes", "Greatest permitted number of bytes", p -> p.pool.quotaMaxBytes());
        gauge("quota_objects", "Greatest permitted number of objects", p -> p.pool.quotaMaxObjects());
        gauge(
                "compress_bytes_used",
                "Space used by compressed data",
                p -> p.space.raw().dataCompressedAllocated());
        gauge(
                "compress_under_bytes",
                "Bytes of data that are compressed",
                p -> p.space.raw().dataCompressedOriginal());
        counter("rd", "Clients' reads", Counter.READS, 0);
        counter("rd_bytes", "Bytes read by clients", Counter.READ_KIB, 10);
        counter("wr", "Clients' writes", Counter.WRITES, 0);
        counter("wr_bytes", "Bytes written by clients", Counter.WRITE_KIB, 10);
        counter("objects_repaired", "Repaired objects", Counter.OBJECTS_REPAIRED, 0);
        writePgStates();
    }

    private void gauge(String name, String help, ToLongFunction<LabeledPoolStats> value) {
        page.family("ceph_pool_" + name, MetricType.GAUGE, help);
        pools.forEach(p -> page.sample(p.labels, value.applyAsLong(p)));
    }

    private void counter(String name, String help, Counter counter, int shift) {
        page.family("ceph_pool_" + name, MetricType.COUNTER, help);
        pools.forEach(p -> page.sample(p.labels, p.stats.get(counter) << shift));
    }

    /** The number of a pool's placement groups by state. */
    private record PgStateCounts(Labels labels, Map<Long, Integer> byState) {
        long count(LongPredicate ofState) {
            long sum = 0;
            for (Map.Entry<Long, Integer> e : byState.entrySet()) {
                sum += ofState.test(e.getKey()) ? e.getValue() : 0;
            }
            return sum;
        }
    }

    private void writePgStates() {
        List<PgStateCounts> all = new ArrayList<>();
        state.pgStates().forEach((id, byState) -> all.add(new PgStateCounts(pool(id), byState)));
        states(all, "total", s -> true);
        states(all, "unknown", s -> s == 0);
        PgState.each((name, bit) -> states(all, name, s -> (s & bit) != 0));
    }

    private void states(List<PgStateCounts> all, String name, LongPredicate counted) {
        page.family("ceph_pg_" + name, MetricType.GAUGE, "Placement groups by pool: " + name);
        all.forEach(pool -> page.sample(pool.labels, pool.count(counted)));
    }
}
