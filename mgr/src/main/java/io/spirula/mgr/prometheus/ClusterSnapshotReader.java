package io.spirula.mgr.prometheus;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.stats.DaemonSlowOps;
import io.spirula.mgr.stats.MdsPerfCounters;
import io.spirula.mgr.stats.PgMap;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Takes a snapshot of the cluster's state for a Prometheus scrape. Called on the manager's reactor. */
public final class ClusterSnapshotReader {
    private final ClusterView cluster;
    private final PgMap pgMap;
    private final DaemonSlowOps daemonHealth;
    private final MdsPerfCounters mdsCounters;
    private final HealthHistory history;
    private final Supplier<GatewaySnapshot> gateways;
    private final TreeMap<Integer, OsdMetadata> metadata = new TreeMap<>();

    public ClusterSnapshotReader(
            ClusterView cluster,
            PgMap pgMap,
            DaemonSlowOps daemonHealth,
            MdsPerfCounters mdsCounters,
            HealthHistory history,
            Supplier<GatewaySnapshot> gateways) {
        this.cluster = cluster;
        this.pgMap = pgMap;
        this.daemonHealth = daemonHealth;
        this.mdsCounters = mdsCounters;
        this.history = history;
        this.gateways = gateways;
    }

    public ClusterSnapshot read() {
        OsdMap map = cluster.osdMap();
        Map<Long, StoreStatfs> spaces = new HashMap<>();
        map.pools().keySet().forEach(pool -> spaces.computeIfAbsent(pool, pgMap::poolSpace));
        return new ClusterSnapshot(
                cluster.monMap(),
                cluster.state().quorum(),
                cluster.state().leader(),
                cluster.metadata().monitors(),
                cluster.mgrMap(),
                map,
                metadata(map),
                new TreeMap<>(pgMap.osds()),
                pgMap.byPool(),
                spaces,
                pgMap.statesByPool(),
                pgMap.space(map),
                cluster.state().health().status(),
                history.events(),
                daemonHealth.slowOps(),
                FsMetrics.read(cluster, mdsCounters),
                gateways.get());
    }

    /** Returns the metadata of all OSDs. It is extracted only for OSDs that have booted since the last call. */
    private SortedMap<Integer, OsdMetadata> metadata(OsdMap map) {
        metadata.keySet().removeIf(osd -> !map.exists(osd));
        for (int id = 0; id < map.maxOsd(); id++) {
            OsdMapEntry osd = map.osd(id);
            OsdMetadata known = metadata.get(id);
            int upFrom = osd.info().upFrom();
            if (osd.exists() && upFrom > 0 && (known == null || known.upFrom() != upFrom)) {
                metadata.put(id, OsdMetadata.of(upFrom, cluster.metadata().ofOsd(id)));
            }
        }
        return new TreeMap<>(metadata);
    }
}
