package io.spirula.librados;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.pg.stats.PoolStats;
import io.spirula.common.types.Errno;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A client's access to the OSD map, the pools' statistics, the cluster log, the config-key store and the service map.
 *
 * <p>This class is not part of the public API, and may change in any release.
 *
 * @hidden
 */
@SuppressWarnings("doclint:missing")
public final class ClusterAccess {
    private ClusterAccess() {}

    /** Returns the newest OSD map that has arrived. */
    public static OsdMap osdMap(Rados rados) {
        return rados.client.osdMap();
    }

    /** Waits for an OSD map that is as new as the monitors' newest one now. */
    public static OsdMap latestOsdMap(Rados rados) {
        return rados.latestOsdMap();
    }

    public static CompletableFuture<OsdMap> latestOsdMap(AsyncRados rados) {
        return rados.latestOsdMap();
    }

    /**
     * Makes the client's operations fail with ENXIO while their PGs lack the OSDs to serve them. Only Spirula's OSDs
     * refuse; upstream Ceph's let them wait. The client then also follows every OSD map.
     */
    public static void failFast(AsyncRados rados) {
        rados.client.run(rados.client.objecter::failFast);
    }

    /** Returns false if no monitor has answered for longer than an election takes. Runs on the client's reactor. */
    public static boolean hasQuorum(AsyncRados rados) {
        return !rados.client.objecter.lacksQuorum();
    }

    /** Returns the stripe width in bytes of an erasure-coded pool without overwrites, and 0 for any other pool. */
    public static int appendAlignment(IoCtx io) {
        return io.appendAlignment();
    }

    /**
     * Tells the two meanings of a reply's ENOENT apart, without blocking.
     *
     * @throws RadosException with ENODEV if not the object but its whole pool is missing
     */
    public static void requirePool(IoCtx io) {
        if (io.async.client.osdMap().pool(io.poolId()) == null) {
            throw RadosException.of(Errno.ENODEV, "pool '" + io.poolName() + "' has been deleted");
        }
    }

    /** Returns a pool's statistics, or zeros if they are unknown. */
    public static PoolStats statistics(PoolUsage usage, String pool) {
        return usage.pools.getOrDefault(pool, PoolStats.ZERO);
    }

    /**
     * Follows the cluster log for as long as the client is connected.
     *
     * @param level the lowest level: debug, info, sec, warn, error
     * @param line gets each line on the client's reactor and must not block
     */
    public static void watchLog(Rados rados, String level, Consumer<LogEntry> line) {
        rados.client.run(() -> rados.client.watchLog(level, line));
    }

    /**
     * Compares the clock of the client's reactor with the monitors', now and for as long as the client is connected.
     */
    public static void followClusterTime(Rados rados) {
        rados.followClusterTime();
    }

    public static CompletableFuture<?> followClusterTime(AsyncRados rados) {
        return rados.followClusterTime();
    }

    /**
     * Registers this client in the manager's service map under its global id, and reports its status. The entry remains
     * as long as this call is repeated every few seconds.
     */
    public static void reportService(Rados rados, String service, MgrOpen.Service state) {
        rados.client.run(() -> rados.client.reportService(service, state));
    }

    public static void reportService(AsyncRados rados, String service, MgrOpen.Service state) {
        rados.client.run(() -> rados.client.reportService(service, state));
    }

    /**
     * Follows the config-key entries with a prefix for as long as the client is connected.
     *
     * @param changes runs on the client's reactor and must not block
     */
    public static void watchConfigKeys(AsyncRados rados, String prefix, Consumer<KvData> changes) {
        rados.client.run(() -> rados.client.watchConfigKeys(prefix, changes));
    }
}
