package io.spirula.osd.peering;

import io.spirula.common.message.Message;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peering data of a PG as the data path and recovery use it: the OSDs that receive writes, their missing sets, and
 * the PG log to which writes are appended.
 */
public final class PgPeeringView {
    private static final Logger LOG = LoggerFactory.getLogger(PgPeeringView.class);

    private final PgPeeringData core;

    PgPeeringView(PgPeeringData core) {
        this.core = core;
    }

    public PgShard self() {
        return core.self;
    }

    public CollectionId collection() {
        return core.meta.collection();
    }

    public PgInfo info() {
        return core.info;
    }

    public PgLog log() {
        return core.log;
    }

    public MissingSet missing() {
        return core.missing;
    }

    /** On the primary: returns the PG's search for unfound objects. */
    public UnfoundObjectSearch unfound() {
        return core.unfound;
    }

    /** On a primary that has peered: returns all OSDs that get writes, including this one and the backfill targets. */
    public SortedSet<PgShard> participants() {
        return core.participants;
    }

    /** Returns the other OSDs that receive the PG's writes: replicas, and recovery and backfill targets. */
    public List<PgShard> others() {
        return core.otherParticipants();
    }

    /**
     * Returns the position up to which all backfill targets have the objects, or are being sent them. Ceph:
     * last_backfill_started.
     */
    public ObjectId lastBackfillStarted() {
        ObjectId least = ObjectId.MAX;
        for (PgShard target : core.backfillTargets) {
            PgInfo theirs = core.peerInfo.get(target);
            least = theirs != null && theirs.lastBackfill().compareTo(least) < 0 ? theirs.lastBackfill() : least;
        }
        return core.backfillTargets.isEmpty() ? ObjectId.MIN : least;
    }

    public SortedSet<PgShard> backfillTargets() {
        return core.backfillTargets;
    }

    /** Returns a peer's info, or null if the primary does not know it. */
    public @Nullable PgInfo peerInfo(PgShard peer) {
        return core.peerInfo.get(peer);
    }

    /** Returns the missing set of this OSD or a peer. The caller must not change the set. */
    public MissingSet missingAt(PgShard member) {
        return core.missingAt(member);
    }

    /** Returns whether this OSD or a peer that receives writes has a non-empty missing set. */
    public boolean needsRecovery() {
        return core.needsRecovery();
    }

    /** Returns the version of the next write. */
    public EVersion nextVersion() {
        return new EVersion(core.map.epoch(), core.info.lastUpdate().version() + 1);
    }

    /** Returns whether this OSD lacks an object's newest version. */
    public boolean isMissing(ObjectId object) {
        return core.missing.contains(object);
    }

    /**
     * Returns whether a replica that must have the object lacks its newest version. The object is recovered before it
     * is written to.
     */
    public boolean isDegraded(ObjectId object) {
        if (core.missing.contains(object)) {
            return true;
        }
        for (Map.Entry<PgShard, MissingSet> theirs : core.peerMissing.entrySet()) {
            PgShard peer = theirs.getKey();
            if (!theirs.getValue().contains(object)) {
                continue;
            }
            if (!core.participants.contains(peer)) {
                LOG.debug("the stray {} lacks {}, which delays no write", peer, object);
            } else if (!core.asyncRecoveryTargets.contains(peer)) {
                return true; // strays that were asked for unfound objects get no writes
            }
        }
        return false;
    }

    /**
     * Returns whether {@code peer} receives the data of a write to the object. Otherwise it receives only the log
     * entry, because backfill or recovery will copy the object later.
     */
    public boolean takesWritesTo(PgShard peer, ObjectId object) {
        PgInfo theirs = core.peerInfo.get(peer);
        return theirs == null || object.compareTo(theirs.lastBackfill()) <= 0 && !core.isAsyncRecovering(peer, object);
    }

    /** Adds the objects of a write to a peer's missing set, because the peer receives only the log entries. */
    public void markMissingOnPeer(PgShard peer, List<EncodedLogEntry> write) {
        PgInfo theirs = core.peerInfo.get(peer);
        if (theirs != null) {
            MissingSet missing = core.peerMissing.computeIfAbsent(peer, p -> new MissingSet(null));
            write.forEach(record -> missing.happened(record.entry(), theirs.lastBackfill()));
        }
    }

    /**
     * Returns whether a partial write to an erasure-coded object may skip a shard: only if the shard does not miss the
     * object and is not being backfilled.
     */
    public boolean maySkip(PgShard member, ObjectId object) {
        for (PgShard target : core.backfillTargets) {
            if (target.shard() == member.shard()) {
                return false;
            }
        }
        return !core.missingAt(member).contains(object);
    }

    /** Returns whether some member is recovered asynchronously. Ceph: async_recovery_targets. */
    public boolean hasAsyncRecoveryTargets() {
        return !core.asyncRecoveryTargets.isEmpty();
    }

    /**
     * On the primary: appends a write that all participants get, with the PG's statistics after it. The changed log and
     * info are added to {@code transaction}.
     */
    public void appendAsPrimary(
            List<EncodedLogEntry> records, EVersion trimTo, PgStats stats, Transaction transaction) {
        append(records, trimTo, stats, transaction);
        core.peerInfo.replaceAll((peer, theirs) -> {
            if (!core.participants.contains(peer)) {
                return theirs;
            }
            boolean complete = core.missingAt(peer).isEmpty();
            return PgInfoUpdates.withUpdate(
                    theirs,
                    core.info.lastUpdate(),
                    complete ? core.info.lastUpdate() : theirs.lastComplete(),
                    core.info.lastUserVersion());
        });
    }

    /**
     * On a replica: appends the log entries of a replicated write to the PG log.
     *
     * @param transaction the transaction with the write's changes. It omits objects that recovery or backfill will copy
     *     later.
     */
    public void appendAsReplica(
            List<EncodedLogEntry> records, EVersion trimTo, PgStats stats, Transaction transaction) {
        Set<ObjectId> changed = records.size() == 1 ? Set.of() : heads(transaction);
        boolean isAll = records.size() == 1 && !transaction.isEmpty();
        for (EncodedLogEntry record : records) {
            PgLogEntry entry = record.entry();
            ObjectId object = entry.object();
            boolean comesLater = !isAll && !changed.contains(object.withSnap(ObjectId.HEAD));
            if (!comesLater && !entry.isLost() && core.missing.contains(object)) {
                throw new IllegalStateException(
                        core.pg + " is sent " + entry.version() + " of " + object + ", which is missing here");
            }
            if (comesLater && !entry.isError() && object.compareTo(core.info.lastBackfill()) <= 0) {
                core.missing.happened(entry, core.info.lastBackfill());
                if (entry.isDelete()) {
                    // Recovery does not remove it, because the object is no longer missing.
                    transaction.add(collection(), new ObjectChange.Remove(object));
                }
            }
        }
        append(records, trimTo, stats, transaction);
    }

    /** On a replica: appends the entries of writes that have skipped this OSD's shard. */
    public void appendSkipped(List<EncodedLogEntry> records, PgStats stats, Transaction transaction) {
        append(records, EVersion.ZERO, stats, transaction);
    }

    /** Returns the heads of the objects that a transaction changes. */
    private static Set<ObjectId> heads(Transaction transaction) {
        Set<ObjectId> heads = new HashSet<>();
        for (Transaction.Op op : transaction.ops()) {
            if (op instanceof Transaction.Change(CollectionId collection, ObjectChange change)) {
                heads.add(change.object().withSnap(ObjectId.HEAD));
            }
        }
        return heads;
    }

    private void append(List<EncodedLogEntry> records, EVersion trimTo, PgStats stats, Transaction transaction) {
        long userVersion = core.info.lastUserVersion();
        for (EncodedLogEntry record : records) {
            PgLogEntry entry = record.entry();
            core.log.append(record);
            userVersion = Math.max(userVersion, entry.userVersion());
            lost(entry);
        }
        core.log.trim(trimTo);
        EVersion head = core.log.head();
        boolean asTrusted = stats.invalid().equals(core.info.stats().invalid());
        PgInfo info = core.info.toBuilder()
                .lastUpdate(head)
                .lastComplete(core.missing.isEmpty() ? head : core.info.lastComplete())
                .lastUserVersion(userVersion)
                .logTail(core.log.tail())
                .stats(stats)
                .build();
        if (asTrusted) {
            core.info = info; // the log's records have all that has changed
        } else {
            core.info(info);
        }
        core.persist(transaction);
    }

    /** Replaces the PG's estimated statistics with recounted ones, and adds the changed info to {@code transaction}. */
    public void counted(PgStats stats, Transaction transaction) {
        core.info(PgInfoUpdates.withStats(core.info, stats));
        core.persist(transaction);
    }

    /**
     * Updates the missing sets for a log entry of {@code mark_unfound_lost}, which deletes an unfound object or reverts
     * it to an older version. Does nothing for other entries. Ceph: append_log_entries_update_missing.
     */
    private void lost(PgLogEntry entry) {
        if (!entry.isLost()) {
            return;
        }
        core.missing.happened(entry, core.info.lastBackfill());
        if (core.isPrimary()) {
            core.peerMissing.forEach((peer, theirs) -> {
                PgInfo info = core.peerInfo.get(peer);
                if (info != null && core.participants.contains(peer)) {
                    theirs.happened(entry, info.lastBackfill());
                }
            });
        }
    }

    /** Returns the version up to which the log may be trimmed if {@code committed} is durable on all members. */
    public EVersion trimTarget(EVersion committed) {
        EVersion least = core.info.lastComplete().compareTo(committed) < 0 ? core.info.lastComplete() : committed;
        for (PgShard peer : core.participants) {
            PgInfo theirs = core.peerInfo.get(peer);
            if (theirs != null && theirs.lastComplete().compareTo(least) < 0) {
                least = theirs.lastComplete();
            }
        }
        return core.log.trimTarget(least);
    }

    /** Returns whether the pool is replicated rather than erasure-coded. */
    public boolean isReplicated() {
        return core.map.redundancy().isReplicated();
    }

    /** Returns whether enough replicas or shards have an object's newest version to read it. */
    public boolean isReadable(ObjectId object) {
        return core.map.redundancy().isRecoverable(having(object));
    }

    /**
     * Returns the missing item with the newest needed version of an object among the PG's OSDs, or null if none of them
     * misses it.
     */
    public PgMissing.@Nullable Item missingAnywhere(ObjectId object) {
        PgMissing.Item newest = null;
        for (PgShard member : core.participants) {
            PgMissing.Item item = core.missingAt(member).find(object);
            newest = item != null && (newest == null || item.need().compareTo(newest.need()) > 0) ? item : newest;
        }
        return newest;
    }

    /** On the primary: records whether the push of an object to a backfill target is in flight. */
    public void setBackfillInFlight(PgShard target, ObjectId object, boolean now) {
        if (now) {
            core.backfillsInFlight.computeIfAbsent(target, t -> new TreeSet<>()).add(object);
        } else {
            core.backfillsInFlight.getOrDefault(target, new TreeSet<>()).remove(object);
        }
    }

    /**
     * Returns all OSDs that are up and have an object's newest version, this one last. If they do not suffice to read a
     * missing object, they are preceded by the incomplete copies that may have it.
     */
    public List<PgShard> having(ObjectId object) {
        PgMissing.Item missing = missingAnywhere(object);
        List<PgShard> all = new ArrayList<>();
        for (PgShard peer : core.unfound.having(object, missing == null ? EVersion.ZERO : missing.need())) {
            // Others may have missed writes that are not in the log any more.
            PgInfo theirs = core.peerInfo.get(peer);
            boolean isInLog = theirs != null && theirs.lastUpdate().compareTo(core.log.tail()) >= 0;
            if (core.participants.contains(peer) || missing != null && isInLog) {
                all.add(peer);
            }
        }
        if (!core.missing.contains(object)) {
            all.add(core.self);
        }
        if (missing != null && !core.map.redundancy().isRecoverable(all)) {
            all.addAll(0, core.unfound.incompleteCopies(object, missing.need()));
        }
        return all;
    }

    /** Adds an object to a peer's missing set, because the peer has no readable version of it. */
    public void markUnavailableOnPeer(PgShard peer, ObjectId object, EVersion need) {
        MissingSet theirs = core.peerMissing.get(peer);
        if (core.unfound.isIncompleteAt(peer, object)) {
            core.unfound.triedInVain(peer, object);
        } else if (theirs != null) {
            theirs.add(object, need, EVersion.ZERO);
        }
    }

    /**
     * Removes a recovered object from the local missing set, and adds that change to {@code transaction}, which stores
     * the object.
     */
    public void recoveredLocally(ObjectId object, EVersion version, Transaction transaction) {
        core.missing.got(object, version);
        core.log.undone().recovered(object, version);
        core.unfound.forgetPartlyIntact(core.self, object);
        if (core.missing.isEmpty()) {
            core.updateInfoFromLog();
        }
        core.persist(transaction);
    }

    /**
     * Drops the rollback records up to a version that all shards have committed, and adds the changes to
     * {@code transaction}.
     */
    public void settled(EVersion durable, Transaction transaction) {
        core.log.rollbacks().trim(durable, transaction);
        core.persist(transaction);
    }

    /** Notes that a reader may see the writes up to a version. Their rollback records stay, as it may not get to. */
    public void shown(EVersion version, Transaction transaction) {
        core.log.rollbacks().settle(version);
        core.persist(transaction);
    }

    /** Adds the changes of the log and of its rollback records to a transaction. */
    public void persist(Transaction transaction) {
        core.persist(transaction);
    }

    /** Adds an object to the local missing set, because its local copy is damaged. */
    public void markMissingLocally(ObjectId object, EVersion version, Transaction transaction) {
        core.missing.add(object, version, EVersion.ZERO);
        core.updateInfoFromLog();
        core.persist(transaction);
    }

    /**
     * Returns the oldest version that this OSD's shard of an object may have without being stale, according to the PG
     * log. Returns zero in a replicated pool, if the log has no version for the object, or while the primary
     * {@linkplain #mayHaveStaleCopies checks} its copies anyway.
     */
    public EVersion oldestValid(ObjectId object) {
        return isReplicated() || mayHaveStaleCopies() ? EVersion.ZERO : core.log.versionOf(object);
    }

    /**
     * Returns whether this OSD's replicas or shards may have lost writes before this process was started. On the
     * primary, other members must then confirm which objects exist, and in which versions.
     */
    public boolean mayHaveStaleCopies() {
        return !core.ownCopyVerified;
    }

    /** On an active primary: returns the time for which a replica may serve reads, and holds itself to it. */
    public Duration shareLease() {
        return core.lease.share();
    }

    /** Records that other members have been found to have the same objects and versions. */
    public void copiesCompared() {
        core.ownCopyVerified = true;
    }

    /** Counts a recovered object, pulled or pushed, in the PG's statistics. */
    public void countRecovered(long bytes, long keys) {
        ObjectStats counters = core.info
                .stats()
                .stats()
                .plus(Counter.OBJECTS_RECOVERED, 1)
                .plus(Counter.BYTES_RECOVERED, bytes)
                .plus(Counter.KEYS_RECOVERED, keys);
        core.info = PgInfoUpdates.withCounters(core.info, counters);
    }

    /** Counts a repaired copy of an object, local or on a peer, in the PG's statistics. */
    public void countRepaired() {
        core.info =
                PgInfoUpdates.withCounters(core.info, core.info.stats().stats().plus(Counter.OBJECTS_REPAIRED, 1));
    }

    /** Removes an object from a peer's missing set, because the peer has committed this version of it. */
    public void recoveredOnPeer(PgShard peer, ObjectId object, EVersion version) {
        MissingSet theirs = core.peerMissing.get(peer);
        PgInfo info = core.peerInfo.get(peer);
        if (theirs != null && info != null) {
            theirs.got(object, version);
            core.unfound.forgetPartlyIntact(peer, object);
            if (theirs.isEmpty()) {
                core.peerInfo.put(
                        peer, info.toBuilder().lastComplete(info.lastUpdate()).build());
            }
        }
    }

    /** On the primary: sets a backfill target's last_backfill, which includes objects whose pushes are in flight. */
    public void backfilledOnPeer(PgShard peer, ObjectId lastBackfill) {
        PgInfo theirs = core.peerInfo.get(peer);
        if (theirs != null) {
            core.peerInfo.put(peer, PgInfoUpdates.withBackfill(theirs, lastBackfill));
        }
    }

    /** On the primary: counts objects that a backfill target has received. */
    public void countBackfilled(PgShard target, int more) {
        long before = core.backfilledObjects(target, core.count(Counter.OBJECTS));
        core.backfillProgress.put(target, before + more);
    }

    /** On the primary: notes that a backfill target is complete. */
    public void backfillFinished(PgShard target) {
        core.backfilled.add(target);
        backfilledOnPeer(target, ObjectId.MAX);
    }

    /**
     * Returns whether the acting set has its full size. Otherwise an absent OSD may have objects that all others lack.
     */
    public boolean isFullSize() {
        return core.isFullSize();
    }

    /** Returns the number of OSDs that miss no object. */
    public int completeMembers() {
        return core.completeMembers();
    }

    /** On the primary: returns whether an OSD is a backfill target whose backfill has not finished. */
    public boolean needsBackfill(PgShard target) {
        return core.needsBackfill(target);
    }

    /**
     * Adds an absent or corrupt object to the missing set of this OSD or a peer, so that recovery replaces it. Ceph:
     * force_object_missing.
     */
    public void forceMissing(PgShard who, ObjectId object, EVersion need, Transaction transaction) {
        core.unfound.forgetPartlyIntact(who, object);
        if (who.equals(core.self)) {
            markMissingLocally(object, need, transaction);
        } else {
            core.peerMissing.computeIfAbsent(who, p -> new MissingSet(null)).add(object, need, EVersion.ZERO);
        }
    }

    /** On the primary: stores the time and the error counts of a scrub. */
    public void scrubbed(LastScrubStamps scrub, ObjectStats stats, Transaction transaction) {
        core.history(h -> h.scrub = scrub);
        core.info(PgInfoUpdates.withCounters(core.info, stats));
        core.persist(transaction);
    }

    /** Returns a message with the PG's current info for another member. */
    public Message infoFor(PgShard member) {
        return core.infoMessage(member, core.infoForPeer(core.info), null, null);
    }

    /**
     * On a backfill target: sets last_backfill and the PG's statistics, and adds the changed info to
     * {@code transaction}.
     *
     * @param stats the primary's statistics, which may be estimates
     */
    public void backfilledLocally(ObjectId lastBackfill, PgStats stats, Transaction transaction) {
        if (stats.invalid().stats()) {
            LOG.debug("a backfill target takes estimated statistics up to {}", lastBackfill);
        }
        PgInfo mine = PgInfoUpdates.withBackfill(core.info, lastBackfill);
        core.info(PgInfoUpdates.withStats(
                mine, mine.stats().withStats(stats.stats(), stats.invalid().stats())));
        core.persist(transaction);
    }
}
