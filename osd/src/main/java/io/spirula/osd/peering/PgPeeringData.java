package io.spirula.osd.peering;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdPgNotify2;
import io.spirula.common.message.pg.OsdPgQuery2;
import io.spirula.common.message.pg.OsdPgRemove;
import io.spirula.common.pg.LastPgStatsReport;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLeaseAck;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgNotify;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgLogMerge;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of one placement group's shard in every state: its info, log and missing set, the OSD map, and, on a
 * primary, the infos and missing sets of its peers.
 */
final class PgPeeringData {
    static final Bytes INFO_KEY = Bytes.of("_info");
    static final Bytes PAST_KEY = Bytes.of("_biginfo");
    static final Bytes EPOCH_KEY = Bytes.of("_epoch");
    /** The number of epochs after which the PG persists its epoch. The OSD must keep all maps since then. */
    private static final int EPOCH_PERSIST_INTERVAL = 50;

    final PgShard self;
    final ShardPgId pg;
    final PgMetaObject meta;
    final PgLog log;
    final MissingSet missing;
    final PgPeering.PeeringEnvironment env;
    PgInfo info;
    PastIntervals past;
    PgOsdMapView map;
    /** The epoch of the last reset. Messages from before it belong to an earlier interval. Ceph: last_peering_reset. */
    int lastPeeringReset;

    /**
     * Whether this OSD's copy is known to have lost no write, because this process has had it since the PG was empty,
     * or has compared it with others as the primary. A store cannot lose a write unnoticed while it is open. In an
     * erasure-coded PG, only the primary keeps this knowledge.
     */
    boolean ownCopyVerified;

    /** The result of the last probe of shards since peering was reset, or null. */
    PeeringEvent.@Nullable ShardsProbed probed;

    boolean needUpThru;
    boolean sendNotify;
    /** Whether an operator wants this PG to be recovered, or backfilled, before others. */
    boolean forcedRecovery;

    boolean forcedBackfill;
    final SortedMap<PgShard, PgInfo> peerInfo = new TreeMap<>();
    final SortedMap<PgShard, MissingSet> peerMissing = new TreeMap<>();
    /**
     * On a primary: the acting set plus the recovery and backfill targets, including this OSD. Ceph:
     * acting_recovery_backfill.
     */
    SortedSet<PgShard> participants = new TreeSet<>();

    SortedSet<PgShard> backfillTargets = new TreeSet<>();
    /**
     * The OSDs that are kept out of the acting set because they miss too many objects. Writes do not wait for the
     * recovery of those objects. Ceph: async_recovery_targets.
     */
    SortedSet<PgShard> asyncRecoveryTargets = new TreeSet<>();
    /**
     * The backfill targets that have confirmed the end of their backfill. For the others, {@code last_backfill} may
     * include objects whose pushes are in flight.
     */
    final SortedSet<PgShard> backfilled = new TreeSet<>();

    /** The number of objects at each backfill target whose backfill has begun in this interval. */
    final SortedMap<PgShard, Long> backfillProgress = new TreeMap<>();

    /** The bytes that each backfill target stored for the PG before its backfill began. Ceph: peer_bytes. */
    final SortedMap<PgShard, Long> bytesBeforeBackfill = new TreeMap<>();

    /**
     * The objects whose pushes to each backfill target are in flight. The target's last_backfill includes them already.
     */
    final SortedMap<PgShard, SortedSet<ObjectId>> backfillsInFlight = new TreeMap<>();

    final ReadLease lease;
    /** The strays that were told to remove their copies. Ceph: peer_purged. */
    final SortedSet<PgShard> purged = new TreeSet<>();

    final UnfoundObjectSearch unfound = new UnfoundObjectSearch(this);
    /**
     * Whether no authoritative log could be chosen only because a peer's PG history has a newer last_epoch_started than
     * all complete copies. Ceph: history_les_bound.
     */
    boolean historyBinds;

    PeeringEffects out = new PeeringEffects();
    private final MissingSet nothingKnown = new MissingSet(null);
    private boolean infoDirty;
    private int notedEpoch;

    /** Creates a PG's peering data with an empty log and no missing objects. */
    PgPeeringData(PgShard self, PgInfo info, PastIntervals past, PgOsdMapView map, PgPeering.PeeringEnvironment env) {

        this.self = self;
        this.pg = info.pg();
        this.meta = new PgMetaObject(pg);
        this.log = new PgLog(meta, env.limits());
        this.missing = new MissingSet(meta);
        this.info = info;
        this.past = past;
        this.map = map;
        this.env = env;
        this.lease = new ReadLease(env.clock(), env.readLease());
        this.lastPeeringReset = map.epoch();
    }

    /** Returns whether {@link #ownCopyVerified} applies to this OSD's role. */
    boolean keepsVerification() {
        return isPrimary() || map.redundancy().isReplicated();
    }

    boolean isPrimary() {
        return map.primary().equals(self);
    }

    PgShard primary() {
        return map.primary();
    }

    /** Returns whether the acting set has at least min_size OSDs. Ceph: acting_set_writeable. */
    boolean isWriteable() {
        return acting() >= map.minSize();
    }

    /** Returns whether the PG serves all requests once it has peered. */
    boolean isServing() {
        return isWriteable() && !map.isPendingMerge();
    }

    boolean isFromThePast(PeeringMessage message) {
        return Integer.compareUnsigned(message.epochSent(), lastPeeringReset) < 0
                || Integer.compareUnsigned(message.queryEpoch(), lastPeeringReset) < 0;
    }

    // Messages

    /** Returns the PG's id at a peer. */
    ShardPgId at(PgShard peer) {
        return pg.at(peer.shard());
    }

    void query(PgShard to, PgQuery.Kind kind, EVersion since) {
        PgQuery query = new PgQuery(kind, since, infoForPeer(info).history(), map.epoch(), to.shard(), self.shard());
        out.send(to, new OsdPgQuery2(at(to), query));
    }

    void sendNotify(PgShard to, int queryEpoch) {
        PgInfo mine = PgInfoUpdates.withMissing(info, missing.size());
        PgNotify notify = new PgNotify(queryEpoch, map.epoch(), infoForPeer(mine), to.shard(), self.shard(), past);
        out.send(to, new OsdPgNotify2(at(to), notify));
    }

    /** On the primary: sends a peer the PG info together with a renewal of the read lease. */
    void shareInfo(PgShard to) {
        out.send(to, infoMessage(to, infoForPeer(info), lease.renew(), null));
    }

    OsdPgInfo2 infoMessage(PgShard to, PgInfo sent, @Nullable PgLease renewal, @Nullable PgLeaseAck ack) {
        return new OsdPgInfo2(at(to), map.epoch(), map.epoch(), sent, renewal, ack);
    }

    /**
     * Returns a copy of a PG info to send to a peer. Two values are filled in: the version up to which writes can no
     * longer be rolled back, and the time left on a former primary's read lease. Ceph: refresh_prior_readable_until_ub.
     */
    PgInfo infoForPeer(PgInfo i) {
        PgHistory history = i.history().with(b -> b.priorReadableUntilUpperBound = lease.prior());
        return i.toBuilder().history(history).settled(log.rollbacks().settled()).build();
    }

    void sendLog(PgShard to, int queryEpoch, PgInfo logInfo, PgLogSlice record, PastIntervals intervals) {
        PgInfo sent = infoForPeer(logInfo);
        PgLease renewal = isPrimary() ? lease.renew() : null;
        Message message = new OsdPgLog(
                map.epoch(),
                sent,
                record,
                missing.toRecord(),
                queryEpoch,
                intervals,
                to.shard(),
                self.shard(),
                renewal);
        out.send(to, message);
    }

    // Info

    void info(PgInfo changed) {
        info = changed;
        infoDirty = true;
    }

    void history(Consumer<PgHistory.Builder> change) {
        info(PgInfoUpdates.withHistory(info, info.history().with(change)));
    }

    /** Returns the first epoch of the current interval (same_interval_since). */
    int interval() {
        return info.history().sameIntervalSince();
    }

    /** Returns one of the PG's counters. */
    long count(ObjectStats.Counter counter) {
        return info.stats().stats().get(counter);
    }

    void past(PastIntervals changed) {
        past = changed;
        infoDirty = true;
    }

    void updateHistory(PgHistory other) {
        updateHistory(other, other.lastIntervalStarted());
    }

    /**
     * Merges a peer's PG history into the local one, including the peer's upper bound on a former primary's read lease.
     *
     * @param activated the last interval in which the peer knows that an activation began, even if it did not finish
     */
    void updateHistory(PgHistory other, int activated) {
        lease.mergePeerBound(other.priorReadableUntilUpperBound(), activated, lastActivated(info));
        PgHistory merged = PgInfoUpdates.merge(info.history(), other);
        if (!merged.equals(info.history())) {
            info(PgInfoUpdates.withHistory(info, merged));
            if (merged.lastEpochClean() >= merged.sameIntervalSince()) {
                past(PastIntervals.EMPTY);
            }
        }
    }

    static int lastActivated(PgInfo info) {
        return Math.max(info.lastIntervalStarted(), info.history().lastIntervalStarted());
    }

    /** On a replica: ends the doubt about its copy if the primary's info tells of a new scrub without errors. */
    void noteScrub(PgInfo theirs) {
        ownCopyVerified |= keepsVerification()
                && !info.isIncomplete()
                && theirs.history()
                        .scrub()
                        .lastScrubStamp()
                        .isAfter(info.history().scrub().lastScrubStamp())
                && theirs.stats().stats().get(ObjectStats.Counter.SCRUB_ERRORS) == 0;
    }

    /**
     * On a replica: copies the scrub error counters from the primary's statistics, in case this OSD becomes the
     * primary.
     */
    void takeScrubErrors(ObjectStats theirs) {
        ObjectStats stats = info.stats().stats();
        for (ObjectStats.Counter counter : PgStatsReporter.SCRUB_COUNTERS) {
            stats = stats.with(counter, theirs.get(counter));
        }
        if (!stats.equals(info.stats().stats())) {
            info(PgInfoUpdates.withCounters(info, stats));
        }
    }

    /** Records the PG's last stats report in its info. It is persisted with the next write or change of the info. */
    void reported(LastPgStatsReport report) {
        info = PgInfoUpdates.withStats(info, report.into(info.stats()));
    }

    /**
     * Adopts the sequence number, state and time stamps of a peer's last stats report, if it is newer than the local
     * one.
     */
    void mergeReport(PgStats theirs) {
        LastPgStatsReport report = LastPgStatsReport.of(theirs);
        if (report.isNewerThan(LastPgStatsReport.of(info.stats()))) {
            reported(report);
        }
    }

    private void takeStats(PgStats theirs) {
        LastPgStatsReport mine = LastPgStatsReport.of(info.stats());
        info(PgInfoUpdates.withStats(info, theirs));
        if (mine.isNewerThan(LastPgStatsReport.of(theirs))) {
            reported(mine);
        }
    }

    /** Updates last_update, last_complete and log_tail in the PG info after a change of the log or the missing set. */
    void updateInfoFromLog() {
        updateInfoFromLog(info.lastUserVersion());
    }

    /**
     * Updates last_update, last_complete and log_tail in the PG info after a change of the log, and sets
     * last_user_version.
     */
    void updateInfoFromLog(long lastUserVersion) {
        EVersion complete = missing.isEmpty()
                ? log.head()
                : log.newestBefore(missing.byNeed().firstKey());
        info(PgInfoUpdates.withLogTail(
                PgInfoUpdates.withUpdate(info, log.head(), complete, lastUserVersion), log.tail()));
    }

    PgLogMerge merge() {
        return new PgLogMerge(log, missing, info.lastBackfill(), new PgLogMerge.MergeEffectHandler() {
            @Override
            public void remove(ObjectId object) {
                out.transaction().add(meta.collection(), new ObjectChange.Remove(object));
                out.skipped().removeIf(entry -> entry.object().equals(object));
            }

            @Override
            public void skipped(PgLogEntry entry) {
                out.skipped().add(entry);
            }

            @Override
            public void diverged(ObjectId object, List<PgLogEntry> entries) {
                out.diverged().put(object, entries);
                PgLogEntry first = entries.getFirst();
                List<EVersion> versions =
                        entries.stream().map(PgLogEntry::version).toList();
                log.undone().add(object, versions, first.isClone() ? EVersion.ZERO : first.priorVersion());
            }

            @Override
            public Predicate<PgLogEntry> rollBack(EVersion to) {
                return log.rollbacks().rollBack(to, out.transaction());
            }
        });
    }

    /** Merges another OSD's log into this one. */
    void mergeLog(PgInfo theirs, PgLogSlice record) {
        boolean changes = !record.head().equals(log.head());
        merge().merge(record);
        if (changes) {
            takeStats(theirs.stats());
        }
        updateInfoFromLog(changes ? theirs.lastUserVersion() : info.lastUserVersion());
    }

    void rewindTo(PgInfo theirs) {
        merge().rewind(theirs.lastUpdate());
        takeStats(theirs.stats());
        updateInfoFromLog(theirs.lastUserVersion());
    }

    /** On a stray OSD: rolls back the writes after {@code version}, and marks the PG's statistics as estimates. */
    void undoAfter(EVersion version) {
        if (info.lastUpdate().compareTo(version) > 0 && log.tail().compareTo(version) <= 0) {
            merge().rewind(version);
            takeStats(info.stats().withStats(info.stats().stats(), true));
            updateInfoFromLog();
        }
    }

    /** On a stray OSD: appends the log entries of partial writes that did not touch its shard. */
    void catchUp(PgLogSlice skipped) {
        if (skipped.head().compareTo(log.head()) > 0 && skipped.tail().compareTo(log.head()) <= 0) {
            merge().merge(skipped);
            updateInfoFromLog(EcCommonLogHead.lastUserVersion(info, skipped));
        }
    }

    // Persistence

    /** Marks the PG info dirty if the persisted map epoch is too old, so that the OSD can trim old maps. */
    void noteEpoch() {
        if (map.epoch() - notedEpoch >= EPOCH_PERSIST_INTERVAL) {
            infoDirty = true;
        }
    }

    void persist(Transaction transaction) {
        if (infoDirty) {
            Invariant.check(log.tail().compareTo(log.head()) <= 0, "a PG log's tail is not after its head", pg);
            Invariant.check(info.lastUpdate().equals(log.head()), "last_update is the head of the PG log", pg);
            Invariant.check(
                    info.lastComplete().compareTo(info.lastUpdate()) <= 0,
                    "last_complete is not after last_update",
                    pg);
            putInfo(meta, info, past, map.epoch());
            notedEpoch = map.epoch();
            infoDirty = false;
        }
        meta.writeTo(transaction);
    }

    static void putInfo(PgMetaObject meta, PgInfo info, PastIntervals past, int epoch) {
        meta.put(INFO_KEY, PgInfo.CODEC.toBytes(info));
        meta.put(PAST_KEY, PastIntervals.CODEC.toBytes(past));
        meta.put(EPOCH_KEY, new Encoder(4).u32(epoch).toBytes());
    }

    /** Returns the OSDs that took part since the PG was last clean and are not up. */
    TreeSet<Integer> downPriorOsds() {
        TreeSet<Integer> osds = new TreeSet<>();
        for (PgShard shard : past.allParticipants()) {
            if (!map.isUp(shard.osd())) {
                osds.add(shard.osd());
            }
        }
        return osds;
    }

    /** Returns whether a shard is in neither the up set nor the acting set. */
    boolean isStray(PgShard shard) {
        return !map.shards(map.up()).contains(shard)
                && !map.shards(map.acting()).contains(shard);
    }

    /** On the primary of a clean PG: removes the copies of OSDs that do not belong to it. Ceph: purge_strays. */
    void purgeStrays() {
        List<PgShard> strays = peerInfo.keySet().stream()
                .filter(shard -> isStray(shard) && !participants.contains(shard))
                .toList();
        for (PgShard stray : strays) {
            PgInfo theirs = peerInfo.remove(stray);
            peerMissing.remove(stray);
            if (theirs != null && !theirs.doesNotExist() && map.isUp(stray.osd())) {
                out.send(stray, new OsdPgRemove(map.epoch(), List.of(at(stray))));
                purged.add(stray);
            }
        }
    }

    /**
     * Forgets the infos of OSDs that are down, because they are not valid when the OSDs return. Ceph:
     * remove_down_peer_info.
     */
    void forgetDownPeers() {
        peerInfo.keySet().removeIf(p -> !map.isUp(p.osd()));
        peerMissing.keySet().removeIf(p -> !map.isUp(p.osd()));
        purged.removeIf(p -> !map.isUp(p.osd()));
        unfound.forgetDown();
    }

    void forgetPeers() {
        probed = null;
        peerInfo.clear();
        peerMissing.clear();
        purged.clear();
        unfound.reset();
        participants = new TreeSet<>();
        backfillTargets = new TreeSet<>();
        asyncRecoveryTargets = new TreeSet<>();
        backfilled.clear();
        backfillProgress.clear();
        bytesBeforeBackfill.clear();
        backfillsInFlight.clear();
    }

    /**
     * Returns how many of the PG's objects a backfill target has. If its backfill has not begun in this interval, the
     * number is estimated from the share of the PG's hash range that lies before its last_backfill.
     */
    long backfilledObjects(PgShard target, long objects) {
        Long counted = backfillProgress.get(target);
        PgInfo theirs = peerInfo.get(target);
        if (counted != null || theirs == null) {
            return counted == null ? 0 : counted;
        }
        ObjectId reached = theirs.lastBackfill();
        if (reached.max() || reached.equals(ObjectId.MIN)) {
            return reached.max() ? objects : 0;
        }
        int bits = 32 - Integer.numberOfLeadingZeros(Math.max(1, map.pgNum()) - 1);
        long within = Integer.toUnsignedLong(Integer.reverse(reached.hash()) << bits);
        return (long) (objects * (double) within / (1L << 32));
    }

    /** Returns the number of OSDs in the acting set. */
    int acting() {
        return map.shards(map.acting()).size();
    }

    /** Returns the number of OSDs that miss no object. */
    int completeMembers() {
        int complete = missing.isEmpty() ? 1 : 0;
        for (PgShard peer : otherParticipants()) {
            complete += !missingAt(peer).isEmpty() || needsBackfill(peer) ? 0 : 1;
        }
        return complete;
    }

    /** Returns whether each replica or shard has an OSD of its own in the acting set. */
    boolean isFullSize() {
        return acting() >= map.size()
                && Set.copyOf(map.acting()).size() == map.acting().size();
    }

    boolean needsBackfill(PgShard target) {
        return backfillTargets.contains(target) && !backfilled.contains(target);
    }

    List<PgShard> otherParticipants() {
        List<PgShard> others = new ArrayList<>(participants);
        others.remove(self);
        return others;
    }

    /** Returns the PG infos of this OSD and all known peers as peering ranks them, with their missing objects. */
    SortedMap<PgShard, PgInfo> allInfos() {
        TreeMap<PgShard, PgInfo> all = new TreeMap<>(peerInfo);
        all.put(self, infoForPeer(PgInfoUpdates.withMissing(info, missing.size())));
        peerMissing.forEach((peer, theirs) ->
                all.computeIfPresent(peer, (p, told) -> PgInfoUpdates.withMissing(told, theirs.size())));
        return map.redundancy().isReplicated() ? all : UnfinishedActivation.hidden(all, past);
    }

    /** Chooses the acting set. Returns null if no OSD has all writes that may have been acknowledged. */
    @Nullable
    ActingSetChoice choose() {
        return ActingSetChoice.of(self, map, allInfos(), env.costs().get());
    }

    /**
     * Returns whether a peer is an async recovery target that misses the object. A write then sends it only the log
     * entry, and recovery sends the object later.
     */
    boolean isAsyncRecovering(PgShard peer, ObjectId object) {
        return asyncRecoveryTargets.contains(peer) && missingAt(peer).contains(object);
    }

    /**
     * Returns the missing set of this OSD or a peer; an empty one if the peer has not sent it. The caller must not
     * change the set.
     */
    MissingSet missingAt(PgShard shard) {
        return shard.equals(self) ? missing : peerMissing.getOrDefault(shard, nothingKnown);
    }

    /** Returns the missing sets of this OSD and of the other participants. */
    List<MissingSet> missingSets() {
        return Stream.concat(Stream.of(self), otherParticipants().stream())
                .map(this::missingAt)
                .toList();
    }

    boolean needsRecovery() {
        return !missing.isEmpty() || !participants.stream().map(this::missingAt).allMatch(MissingSet::isEmpty);
    }

    /** Returns the read-only intervals since the last writable one. */
    Stream<PastIntervals.Interval> readOnlyIntervals() {
        return past.intervals().stream()
                .filter(interval -> interval.isReadOnly()
                        && interval.last() >= info.history().lastEpochStarted());
    }

    /** Returns whether a member of such an interval may still be running unheard. */
    boolean mayHaveReadOnlyPrimary() {
        return readOnlyIntervals()
                .flatMap(interval -> interval.acting().stream())
                .anyMatch(member -> !map.isUp(member.osd()) && !map.isDead(member.osd()));
    }
}
