package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Creates and removes snapshots of pools, for commands and for clients' requests. */
public record PoolSnaps(OsdmapService osdmap, Clock clock) {
    private static final int NAME_BYTES_MAX = 255;

    /** The maximum number of pool snapshots in the cluster, because every OSD map lists all of them. */
    private static final int SNAPS_MAX = 2_000;

    private static Optional<PoolSnap> find(PgPool pool, String name) {
        return pool.snaps().values().stream().filter(s -> s.name().equals(name)).findFirst();
    }

    /**
     * Creates a pool snapshot.
     *
     * @return false if the pool has a snapshot with this name
     * @throws CommandException if the name is too long, or the cluster has too many pool snapshots
     */
    boolean create(long id, PgPool pool, String name) {
        if (find(pool, name).isPresent()) {
            return false;
        }
        refuseIf(
                Bytes.of(name).size() > NAME_BYTES_MAX,
                Errno.ENAMETOOLONG,
                "the name of a snapshot has at most " + NAME_BYTES_MAX + " bytes");
        int count = osdmap.pendingMap().pools().values().stream()
                .mapToInt(p -> p.snaps().size())
                .sum();
        refuseIf(count >= SNAPS_MAX, Errno.EMLINK, "the cluster has " + count + " pool snapshots; remove some first");
        long snap = pool.snapSeq() + 1;
        TreeMap<Long, PoolSnap> snaps = new TreeMap<>(pool.snaps());
        snaps.put(snap, new PoolSnap(snap, clock.now(), name));
        change(id, pool.toBuilder().snapSeq(snap).snaps(snaps).flag(PoolFlag.POOL_SNAPS, true));
        return true;
    }

    /**
     * Removes a snapshot of the whole pool. The OSDs delete its data.
     *
     * @return false if the pool has no snapshot with this name
     */
    boolean remove(long id, PgPool pool, String name) {
        Optional<PoolSnap> found = find(pool, name);
        if (found.isEmpty()) {
            return false;
        }
        long snap = found.get().id();
        TreeMap<Long, PoolSnap> snaps = new TreeMap<>(pool.snaps());
        snaps.remove(snap);
        change(id, pool.toBuilder().snapSeq(pool.snapSeq() + 1).snaps(snaps));
        osdmap.change(inc -> inc.putRemovedSnaps(id, IntervalSet.of(snap, 1)));
        return true;
    }

    /** Allocates the id of a self-managed snapshot. A pool's first id is 2, as in Ceph. */
    long createSelfManaged(long id, PgPool pool) {
        long snap = Math.max(pool.snapSeq(), 1) + 1;
        change(id, pool.toBuilder().snapSeq(snap).flag(PoolFlag.SELFMANAGED_SNAPS, true));
        return snap;
    }

    /** Removes a self-managed snapshot. The OSDs trim its data. */
    void removeSelfManaged(long id, PgPool pool, long snap) {
        long sequence = pool.snapSeq() + 1;
        change(id, pool.toBuilder().snapSeq(sequence));
        osdmap.change(inc -> inc.putRemovedSnaps(id, IntervalSet.of(snap, 1)));
        osdmap.skipSnap(id, sequence);
    }

    /** Removes snapshots whose ids a metadata server has chosen. The OSDs delete their data. */
    void removeOfFileSystem(long id, List<Long> ids) {
        PgPool pool = osdmap.pendingMap().pool(id);
        if (pool == null || pool.isPoolSnapsMode()) {
            return;
        }
        List<Long> fresh = ids.stream()
                .filter(snap -> snap > 0 && !osdmap.isRemovedSnap(id, snap))
                .distinct()
                .toList();
        if (!fresh.isEmpty()) {
            change(
                    id,
                    pool.toBuilder()
                            .snapSeq(Math.max(pool.snapSeq(), Collections.max(fresh)))
                            .flag(PoolFlag.SELFMANAGED_SNAPS, true));
            osdmap.change(inc -> fresh.forEach(snap -> inc.putRemovedSnaps(id, IntervalSet.of(snap, 1))));
        }
    }

    private void change(long id, PgPool.Builder changed) {
        osdmap.changePool(id, changed.snapEpoch(osdmap.map().epoch() + 1));
    }
}
