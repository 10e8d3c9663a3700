package io.spirula.osd.peering;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.PgId;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.layout.StripeLayout;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The view of one OSD map from one PG: its pool, up set and acting set. If the pool was deleted, both sets are empty.
 */
public record PgOsdMapView(OsdMap map, PgId pg, @Nullable PgPool pool, UpActing members, RedundancyScheme redundancy) {
    /** The number in up and acting sets that stands for no OSD. Ceph: CRUSH_ITEM_NONE. */
    public static final int NONE = UpActing.NONE;

    public static PgOsdMapView of(OsdMap map, PgId pg) {
        PgPool pool = map.pool(pg.pool());
        RedundancyScheme redundancy =
                pool != null && pool.isErasure() ? StripeLayout.of(map, pool) : RedundancyScheme.REPLICATED;
        return new PgOsdMapView(map, pg, pool, map.pgToUpActing(pg), redundancy);
    }

    public int epoch() {
        return map.epoch();
    }

    /** Returns the up set: the OSDs to which the PG is mapped, with {@link #NONE} for a hole. */
    public List<Integer> up() {
        return members.up();
    }

    int upPrimary() {
        return members.upPrimary();
    }

    /** Returns the acting set: the OSDs that serve the PG now. */
    public List<Integer> acting() {
        return members.acting();
    }

    public int actingPrimary() {
        return members.actingPrimary();
    }

    /**
     * Converts a list of OSD ids to {@link PgShard}s. In an erasure-coded PG, an OSD's shard is its position in the
     * list.
     *
     * @param osds an up or an acting set, which may have holes
     */
    public TreeSet<PgShard> shards(List<Integer> osds) {
        boolean areCopies = redundancy().isReplicated();
        TreeSet<PgShard> shards = new TreeSet<>();
        for (int i = 0; i < osds.size(); i++) {
            int osd = osds.get(i);
            if (osd != NONE && osd >= 0) {
                shards.add(areCopies ? PgShard.replica(osd) : new PgShard(osd, i));
            }
        }
        return shards;
    }

    /**
     * Returns the acting primary with its shard. The OSD id is negative if there is no primary, which includes an
     * erasure-coded PG whose designated primary is not in the acting set because it went down. Source:
     * PeeringState::init_primary_up_acting.
     */
    public PgShard primary() {
        int osd = actingPrimary();
        if (redundancy().isReplicated()) {
            return PgShard.replica(osd);
        }
        int shard = acting().indexOf(osd);
        return shard < 0 ? PgShard.replica(-1) : new PgShard(osd, shard);
    }

    /** Returns the pool's size (number of replicas or shards), or 0 if the pool was deleted. */
    public int size() {
        return pool == null ? 0 : pool.size();
    }

    public int minSize() {
        return pool == null ? 0 : pool.minSize();
    }

    public int pgNum() {
        return pool == null ? 0 : pool.pgNum();
    }

    /** Returns the pool's number of PGs after the pending merge. Ceph: pg_num_pending. */
    public int pgNumPending() {
        return pool == null ? 0 : pool.pgNumPending();
    }

    /**
     * Returns whether the PG is about to take part in a merge. Then it serves no clients. Ceph:
     * pg_pool_t::is_pending_merge.
     */
    public boolean isPendingMerge() {
        return PgSplitMerge.isMergeSource(pg.seed(), pgNum(), pgNumPending())
                || PgSplitMerge.isMergeTarget(pg.seed(), pgNum(), pgNumPending());
    }

    /** Returns whether the acting set is too small for writes, and the PG serves reads once it has peered. */
    public boolean isReadOnly() {
        TreeSet<PgShard> acting = shards(acting());
        return acting.size() < minSize()
                && (map.flags() & OsdMapFlag.READ_ONLY_PGS) != 0
                && !isPendingMerge()
                && redundancy.isRecoverable(acting);
    }

    boolean exists(int osd) {
        return map.exists(osd);
    }

    boolean isUp(int osd) {
        return map.isUp(osd);
    }

    /** Returns an OSD's up_from: the epoch in which it was last marked up. */
    int upFrom(int osd) {
        return map.osd(osd).info().upFrom();
    }

    /** Returns an OSD's up_thru: the last epoch in which the monitors know it to have been alive as a primary. */
    int upThru(int osd) {
        return map.osd(osd).info().upThru();
    }

    /**
     * Returns whether an OSD's process is known to have ended, instead of only not answering. Ceph: OSDMap::is_dead.
     */
    boolean isDead(int osd) {
        return map.exists(osd) && map.osd(osd).xinfo().deadEpoch() > upFrom(osd);
    }

    /** Returns the epoch in which an administrator declared an OSD's data lost, or 0. */
    int lostAt(int osd) {
        return map.osd(osd).info().lostAt();
    }

    /** Returns whether the store that an OSD had in an epoch has been replaced or purged since. */
    boolean hadOtherStore(int osd, int epoch) {
        int until = map.osd(osd).info().formerStoreUntil();
        return until != 0 && epoch <= until;
    }

    /** Returns whether an OSD's store is full, so that nothing may be written to it. */
    boolean isFull(int osd) {
        return map.osd(osd).has(OsdState.FULL);
    }

    /** Returns whether the pool is full, so that it takes no writes that make it larger. */
    boolean isPoolFull() {
        return pool != null && pool.has(PoolFlag.FULL);
    }

    /** Returns the pool option recovery_priority, clamped to the range -10 to 10; 0 if it is not set. */
    int recoveryPriority() {
        return pool != null && pool.options().value("recovery_priority") instanceof Long priority
                ? Math.clamp(priority, -10, 10)
                : 0;
    }

    /** Returns whether an OSD is up and has been since {@code epoch}. */
    boolean hasBeenUpSince(int osd, int epoch) {
        return isUp(osd) && upFrom(osd) <= epoch;
    }
}
