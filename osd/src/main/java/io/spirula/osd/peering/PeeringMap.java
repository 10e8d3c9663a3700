package io.spirula.osd.peering;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.PgLineage;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.PgId;
import io.spirula.osd.layout.Redundancy;
import io.spirula.osd.layout.StripeLayout;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One group's part of one epoch's OSD map. If the pool does not exist any more, the group has no members. */
public record PeeringMap(OsdMap map, PgId pg, @Nullable PgPool pool, UpActing members, Redundancy redundancy) {
    /** The number in up and acting sets that stands for no OSD. Ceph: CRUSH_ITEM_NONE. */
    public static final int NONE = UpActing.NONE;

    public static PeeringMap of(OsdMap map, PgId pg) {
        PgPool pool = map.pool(pg.pool());
        Redundancy redundancy = pool != null && pool.isErasure() ? StripeLayout.of(map, pool) : Redundancy.REPLICATED;
        return new PeeringMap(map, pg, pool, map.pgToUpActing(pg), redundancy);
    }

    public int epoch() {
        return map.epoch();
    }

    /** Returns the up set: the OSDs to which the group is mapped, with {@link #NONE} for a hole. */
    public List<Integer> up() {
        return members.up();
    }

    int upPrimary() {
        return members.upPrimary();
    }

    /** Returns the acting set: the OSDs that serve the group now. */
    public List<Integer> acting() {
        return members.acting();
    }

    public int actingPrimary() {
        return members.actingPrimary();
    }

    /**
     * Returns the members that a set of OSDs stands for. The members of an erasure-coded group have a shard, which is
     * their position.
     *
     * @param osds an up or an acting set, which may have holes
     */
    public TreeSet<PgShard> shards(List<Integer> osds) {
        boolean areCopies = redundancy().areCopies();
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
     * Returns the acting primary with its shard. The OSD's number is negative if there is no primary. In an
     * erasure-coded group, an OSD that was made the primary and went down after that has no shard, and is none. Source:
     * PeeringState::init_primary_up_acting.
     */
    public PgShard primary() {
        int osd = actingPrimary();
        if (redundancy().areCopies()) {
            return PgShard.replica(osd);
        }
        int shard = acting().indexOf(osd);
        return shard < 0 ? PgShard.replica(-1) : new PgShard(osd, shard);
    }

    /** Returns the number of copies or shards that the pool should have. */
    public int size() {
        return pool == null ? 0 : pool.size();
    }

    public int minSize() {
        return pool == null ? 0 : pool.minSize();
    }

    public int pgNum() {
        return pool == null ? 0 : pool.pgNum();
    }

    /** Returns the pool's number of groups after the pending merge. Ceph: pg_num_pending. */
    public int pgNumPending() {
        return pool == null ? 0 : pool.pgNumPending();
    }

    /**
     * Returns whether the group is about to take part in a merge. Then it serves no clients. Ceph:
     * pg_pool_t::is_pending_merge.
     */
    public boolean isPendingMerge() {
        return PgLineage.isMergeSource(pg.seed(), pgNum(), pgNumPending())
                || PgLineage.isMergeTarget(pg.seed(), pgNum(), pgNumPending());
    }

    boolean exists(int osd) {
        return map.exists(osd);
    }

    boolean isUp(int osd) {
        return map.isUp(osd);
    }

    /** Returns the epoch since which an OSD has been up, or, if it is down, had been up. */
    int upFrom(int osd) {
        return map.osd(osd).info().upFrom();
    }

    /** Returns the last epoch in which the monitors know an OSD to have been alive as a primary. */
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

    /** Returns whether an OSD's store is full, so that nothing may be written to it. */
    boolean isFull(int osd) {
        return map.osd(osd).has(OsdState.FULL);
    }

    /** Returns whether the pool is full, so that it takes no writes that make it larger. */
    boolean isPoolFull() {
        return pool != null && pool.has(PoolFlag.FULL);
    }

    /** Returns the pool's adjustment of the priority of its recovery. */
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
