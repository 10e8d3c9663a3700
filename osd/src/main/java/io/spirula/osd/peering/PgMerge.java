package io.spirula.osd.peering;

import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgMergeMeta;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges placement groups on one OSD: the target takes over the collections, logs and statistics of its sources. The
 * monitors let PGs merge only when all of them are clean and take no writes, and record the PGs' versions at that time.
 * If a copy on this OSD is missing or has another version, the merged PG counts as incomplete and is backfilled. Ceph:
 * PeeringState::merge_from.
 *
 * @param pgNum the pool's number of PGs after the merge
 */
record PgMerge(PgPeeringData target, PgMergeMeta meta, int pgNum, Transaction transaction) {
    /**
     * Moves the data of the sources into the target and removes the sources.
     *
     * @param allThere whether this OSD has a copy of every source
     */
    void take(List<PgPeeringData> sources, boolean allThere) {
        boolean complete = allThere && isComplete(target.info) && targetIsAsNoted();
        EVersion lastUpdate = target.info.lastUpdate();
        long userVersion = target.info.lastUserVersion();
        PgStats stats = target.info.stats();
        List<PgLog> logs = new ArrayList<>();
        target.log.rollbacks().clear(transaction);
        for (PgPeeringData source : sources) {
            source.log.rollbacks().clear(transaction);
            complete &= isComplete(source.info) && sourceIsAsNoted(source);
            lastUpdate = later(lastUpdate, source.info.lastUpdate());
            userVersion = Math.max(userVersion, source.info.lastUserVersion());
            stats = sum(stats, source.info.stats());
            logs.add(source.log);
            target.lease.inherit(source.lease);
            if (target.past.isEmpty()) {
                target.past(source.past); // PGs can merge only after they have had the same members
            }
            transaction.add(source.meta.collection(), new ObjectChange.Remove(source.meta.object()));
        }
        List<CollectionId> merged =
                sources.stream().map(source -> source.meta.collection()).toList();
        transaction.add(new Transaction.ResizeCollection(
                target.meta.collection(), PgSplitMerge.bits(target.pg.pg().seed(), pgNum), merged));
        target.missing.clear();
        target.log.mergeFrom(logs, lastUpdate);
        PgInfo info = PgInfoUpdates.withUpdate(target.info, lastUpdate, lastUpdate, userVersion);
        info = PgInfoUpdates.withStats(PgInfoUpdates.withLogTail(info, lastUpdate), stats);
        target.info(complete ? info : PgInfoUpdates.withBackfill(info, ObjectId.MIN));
        if (target.info.doesNotExist() && !sources.isEmpty()) {
            adopt(sources.getFirst().info.history());
        }
    }

    private boolean targetIsAsNoted() {
        return isNotNoted()
                || PgSplitMerge.origin(meta.source().seed()) == target.pg.pg().seed()
                        && target.info.lastUpdate().equals(meta.targetVersion());
    }

    private boolean sourceIsAsNoted(PgPeeringData source) {
        return isNotNoted()
                || source.pg.pg().seed() == meta.source().seed()
                        && source.info.lastUpdate().equals(meta.sourceVersion());
    }

    private boolean isNotNoted() {
        return meta.equals(PgMergeMeta.NONE);
    }

    private static boolean isComplete(PgInfo info) {
        return !info.hasMissing() && !info.isIncomplete() && !info.doesNotExist();
    }

    private static EVersion later(EVersion a, EVersion b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    private static PgStats sum(PgStats a, PgStats b) {
        return a.withStats(
                a.stats().plus(b.stats()), a.invalid().stats() || b.invalid().stats());
    }

    /**
     * Gives the merge target the PG history of a source, because this OSD had no copy of the target. The epochs in
     * which the target was last started and clean are those that the monitors recorded before the merge.
     */
    private void adopt(PgHistory source) {
        PgHistory history = source.with(b -> {
            b.started(meta.lastEpochStarted(), source.lastIntervalStarted());
            b.clean(meta.lastEpochClean(), source.lastIntervalClean());
        });
        target.info(PgInfoUpdates.withHistory(
                PgInfoUpdates.withStarted(target.info, meta.lastEpochStarted(), target.info.lastIntervalStarted()),
                history));
    }
}
