package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One OSD map with a cache of PG mappings, so that CRUSH runs only once per PG and epoch. */
final class PgMappingCache {
    final OsdMap map;
    private final Map<PgId, PgMappingAtEpoch> targets = new HashMap<>();
    private final Map<Long, Optional<PoolAccessError>> refusals = new HashMap<>();
    /** The error for all operations if a newer OSD map has arrived that cannot be decoded; otherwise null. */
    final @Nullable PoolAccessError outdated;

    PgMappingCache(OsdMap map, @Nullable PoolAccessError outdated) {
        this.map = map;
        this.outdated = outdated;
    }

    /** Returns why no request to a pool may be sent, or null if requests may be sent or the pool is not in the map. */
    @Nullable
    PoolAccessError refusal(long poolId) {
        PgPool pool = pool(poolId);
        if (outdated != null || pool == null) {
            return outdated;
        }
        return refusals.computeIfAbsent(poolId, id -> check(id, pool)).orElse(null);
    }

    private Optional<PoolAccessError> check(long poolId, PgPool pool) {
        String name = "pool '" + map.poolName(poolId) + "'";
        if (pool.has(PoolFlag.EIO)) { // OSDs drop the requests, because they have FLAG_SUPPORTSPOOLEIO.
            return Optional.of(new PoolAccessError(Errno.EIO, name + " has the flag eio"));
        }
        return Optional.ofNullable(map.unknownPlacementFeature(pool))
                .map(feature -> new PoolAccessError(
                        Errno.EOPNOTSUPP,
                        "the placement of " + name + " depends on " + feature + ", which this client does not know"));
    }

    int epoch() {
        return map.epoch();
    }

    @Nullable
    PgPool pool(long id) {
        return map.pool(id);
    }

    /**
     * Returns the id of the pool that an operation is sent to: the cache tier if the pool has an overlay, otherwise the
     * pool itself.
     */
    long overlay(Operation op, PgPool pool) {
        if ((op.flags & OsdOp.FLAG_IGNORE_OVERLAY) != 0 || op.currentTarget instanceof OperationTarget.OfPg) {
            return op.currentTarget.pool();
        }
        long tier = op.isWrite() && pool.writeTier() >= 0
                ? pool.writeTier()
                : op.isRead() && pool.readTier() >= 0 ? pool.readTier() : -1;
        return tier >= 0 && pool(tier) != null ? tier : op.currentTarget.pool();
    }

    static ObjectId object(OperationTarget target, long poolId, PgPool pool) {
        return switch (target) {
            case OperationTarget.OfObject o -> {
                Bytes hashed = o.key().isEmpty() ? o.name() : o.key();
                yield ObjectId.head(poolId, o.namespace(), o.key(), o.name(), pool.hashKey(hashed, o.namespace()));
            }
            case OperationTarget.OfPg g -> ObjectId.head(poolId, g.namespace(), Bytes.EMPTY, Bytes.EMPTY, g.seed());
        };
    }

    PgMappingAtEpoch target(long poolId, PgPool pool, int hash) {
        PgId pg = new PgId(poolId, pool.pgOf(hash));
        PgMappingAtEpoch known = targets.get(pg);
        if (known == null) {
            known = compute(pg, pool);
            targets.put(pg, known);
        }
        return known;
    }

    private PgMappingAtEpoch compute(PgId pg, PgPool pool) {
        return new PgMappingAtEpoch(
                map.primaryShard(pg),
                map.pgToUpActing(pg),
                pool.size(),
                pool.minSize(),
                pool.pgNum(),
                pool.pgNumPending(),
                pool.stretchSettings(),
                pool.has(PoolFlag.EC_OPTIMIZATIONS));
    }

    /** Returns whether an operation must wait for a later OSD map, because of a pause or full flag. */
    boolean pauses(Operation op, PgPool pool) {
        return op.isRead() && map.has(OsdMapFlag.PAUSERD)
                || op.isWrite() && map.has(OsdMapFlag.PAUSEWR)
                || op.waitsWhereFull() && (map.has(OsdMapFlag.FULL) || pool.has(PoolFlag.FULL));
    }

    /**
     * Returns whether the OSD map has a pause, full or EIO flag. The client then subscribes to every new map, to see
     * the flag being cleared.
     */
    boolean wantsEveryMap() {
        return map.has(OsdMapFlag.PAUSERD)
                || map.has(OsdMapFlag.PAUSEWR)
                || map.has(OsdMapFlag.FULL)
                || map.pools().values().stream().anyMatch(p -> p.has(PoolFlag.FULL) || p.has(PoolFlag.EIO));
    }
}
