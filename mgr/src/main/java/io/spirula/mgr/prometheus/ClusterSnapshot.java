package io.spirula.mgr.prometheus;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.mgr.gateway.GatewaySnapshot;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A snapshot of the cluster's state for one Prometheus scrape. It shares no mutable object with the manager, so that
 * any thread can format it.
 *
 * @param quorum the ranks of the monitors in the quorum
 * @param leader the leader's rank; -1 while there is no quorum
 * @param monitors the metadata of each monitor
 * @param osds the metadata of each OSD that has joined the cluster
 * @param osdStats the last report of each OSD
 * @param pools the statistics of each pool
 * @param poolSpaces the raw space that each pool uses, if its OSDs report that
 * @param pgStates the number of placement groups by pool and state
 * @param health the health without muted checks, such as {@code HEALTH_OK}
 * @param checks the checks that fail or have failed
 * @param slowOps the number of slow operations of each daemon that has some
 */
public record ClusterSnapshot(
        MonMap monmap,
        SortedSet<Integer> quorum,
        int leader,
        Map<String, Map<String, String>> monitors,
        MgrMap mgrmap,
        OsdMap osdmap,
        SortedMap<Integer, OsdMetadata> osds,
        SortedMap<Integer, OsdStat> osdStats,
        Map<Long, ObjectStats> pools,
        Map<Long, StoreStatfs> poolSpaces,
        SortedMap<Long, SortedMap<Long, Integer>> pgStates,
        StoreStatfs space,
        String health,
        SortedMap<String, HealthHistory.CheckHistory> checks,
        SortedMap<String, Long> slowOps,
        FsMetrics fileSystems,
        GatewaySnapshot gateways) {}
