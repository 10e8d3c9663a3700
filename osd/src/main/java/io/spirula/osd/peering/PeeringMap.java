package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;
import io.spirula.osd.layout.Redundancy;
import java.util.List;
import java.util.TreeSet;

/** One placement group's part of one epoch's OSD map, as peering needs it. */
public interface PeeringMap {
    /** The number in up and acting sets that stands for no OSD. Ceph: CRUSH_ITEM_NONE. */
    int NONE = 0x7fffffff;

    int epoch();

    /** Returns the up set: the OSDs to which the group is mapped, with {@link #NONE} for a hole. */
    List<Integer> up();

    int upPrimary();

    /** Returns the acting set: the OSDs that serve the group now. */
    List<Integer> acting();

    int actingPrimary();

    /** Returns how the pool's objects are distributed over the members, for example as whole copies. */
    default Redundancy redundancy() {
        return Redundancy.REPLICATED;
    }

    /**
     * Returns the members that a set of OSDs stands for. The members of an erasure-coded group have a shard, which is
     * their position.
     *
     * @param osds an up or an acting set, which may have holes
     */
    default TreeSet<PgShard> shards(List<Integer> osds) {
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
    default PgShard primary() {
        int osd = actingPrimary();
        if (redundancy().areCopies()) {
            return PgShard.replica(osd);
        }
        int shard = acting().indexOf(osd);
        return shard < 0 ? PgShard.replica(-1) : new PgShard(osd, shard);
    }

    /** Returns the number of copies or shards that the pool should have. */
    int size();

    int minSize();

    int pgNum();

    /** Returns the pool's number of groups after the pending merge. Ceph: pg_num_pending. */
    default int pgNumPending() {
        return pgNum();
    }

    /**
     * Returns whether the group is about to take part in a merge. Then it serves no clients. Ceph:
     * pg_pool_t::is_pending_merge.
     */
    default boolean isPendingMerge() {
        return false;
    }

    boolean exists(int osd);

    boolean isUp(int osd);

    /** Returns the epoch since which an OSD has been up, or, if it is down, had been up. */
    int upFrom(int osd);

    /** Returns the last epoch in which the monitors know an OSD to have been alive as a primary. */
    int upThru(int osd);

    /**
     * Returns whether an OSD's process is known to have ended, instead of only not answering. Ceph: OSDMap::is_dead.
     */
    boolean isDead(int osd);

    /** Returns the epoch in which an administrator declared an OSD's data lost, or 0. */
    int lostAt(int osd);

    /** Returns whether an OSD's store is full, so that nothing may be written to it. */
    default boolean isFull(int osd) {
        return false;
    }

    /** Returns whether the pool is full, so that it takes no writes that make it larger. */
    default boolean isPoolFull() {
        return false;
    }

    /** Returns the pool's adjustment of the priority of its recovery. */
    default int recoveryPriority() {
        return 0;
    }

    /** Returns whether an OSD is up and has been since {@code epoch}. */
    default boolean hasBeenUpSince(int osd, int epoch) {
        return isUp(osd) && upFrom(osd) <= epoch;
    }
}
