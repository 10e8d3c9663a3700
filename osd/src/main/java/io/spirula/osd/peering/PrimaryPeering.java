package io.spirula.osd.peering;

import io.spirula.common.maps.UpActing;
import io.spirula.common.message.pg.OsdPgLease;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgNotify;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgLogMerge;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of a primary's peering: GetInfo, GetLog, GetMissing, WaitUpThru. Each method returns the next state. */
record PrimaryPeering(PgPeeringData core, PgActivation activation) {

    PeeringState start() {
        PriorSet prior = PriorSet.of(core.map, core.past, core.info.history().lastEpochStarted());

        core.needUpThru = core.map.upThru(core.self.osd()) < core.info.history().sameIntervalSince();
        if (core.needUpThru && !prior.pgDown()) {
            core.out.ask(
                    new PeeringEffects.MonitorRequest.UpThru(core.info.history().sameIntervalSince()));
        }
        return askInfos(prior, new TreeSet<>());
    }

    void renewLease() {
        PgLease lease = core.lease.renew();
        for (PgShard peer : core.otherParticipants()) {
            core.out.send(peer, new OsdPgLease(core.map.epoch(), core.at(peer), lease));
        }
    }

    private PeeringState askInfos(PriorSet prior, TreeSet<PgShard> alreadyAsked) {
        TreeSet<PgShard> awaited = new TreeSet<>();
        for (PgShard peer : prior.probe()) {
            if (peer.equals(core.self) || core.peerInfo.containsKey(peer) || !core.map.isUp(peer.osd())) {
                continue;
            }
            awaited.add(peer);
            if (!alreadyAsked.contains(peer)) {
                core.query(peer, PgQuery.Kind.INFO, EVersion.ZERO);
            }
        }
        if (prior.pgDown()) {
            return new PeeringState.Down(prior);
        }
        return awaited.isEmpty() ? getLog(prior) : new PeeringState.GetInfo(prior, awaited);
    }

    /** Handles a peer's notify message with its PG info. Returns the next state. */
    PeeringState notified(PeeringState state, PgShard from, PgNotify message) {
        if (!core.map.hasBeenUpSince(from.osd(), message.epochSent())) {
            return state;
        }
        int startedBefore = core.info.history().lastEpochStarted();
        boolean news = learn(from, message.info());
        boolean startedLater = core.info.history().lastEpochStarted() > startedBefore;
        return switch (state) {
            case PeeringState.GetInfo s -> {
                TreeSet<PgShard> awaited = new TreeSet<>(s.awaited());
                awaited.remove(from);
                if (startedLater) {
                    yield askInfos(
                            PriorSet.of(core.map, core.past, core.info.history().lastEpochStarted()), awaited);
                }
                yield awaited.isEmpty() ? getLog(s.prior()) : new PeeringState.GetInfo(s.prior(), awaited);
            }
            case PeeringState.Down s -> startedLater ? start() : s;
            case PeeringState.Incomplete s -> news ? getLog(s.prior()) : s;
            case PeeringState.Active s
            when news -> {
                strayNotified(from, s);
                // An incomplete copy may have no log to ask for, and still have unfound objects.
                yield message.info().isIncomplete() && core.needsRecovery() ? activation.searched(s) : s;
            }
            default -> state;
        };
    }

    /**
     * Handles the notify of a stray OSD that reports a copy of an already active PG: purges the copy if the PG is
     * clean, and otherwise searches it for unfound objects.
     */
    private void strayNotified(PgShard from, PeeringState.Active state) {
        if (state instanceof PeeringState.Clean && core.isFullSize()) {
            core.purgeStrays();
            return;
        }
        core.unfound.add(from);
        if (core.unfound.isAny()) {
            core.unfound.begin();
        }
    }

    /** Stores a peer's info. Returns false if it contains nothing new. Ceph: proc_replica_info. */
    private boolean learn(PgShard from, PgInfo theirs) {
        if (core.peerInfo.containsKey(from) || core.purged.contains(from)) {
            // Every map makes the peer repeat its info, and this OSD may have updated its own copy of it since.
            return false;
        }
        core.peerInfo.put(from, theirs);
        core.updateHistory(theirs.history(), PgPeeringData.lastActivated(theirs));
        core.mergeReport(theirs.stats());
        return true;
    }

    private PeeringState getLog(PriorSet prior) {
        core.historyBinds = ActingSetChoice.isBoundByHistory(core.allInfos());
        ActingSetChoice choice = core.choose();
        if (choice == null) {
            if (!core.map.up().equals(core.map.acting())) {
                core.out.ask(new PeeringEffects.MonitorRequest.PgTemp(List.of()));
                return new PeeringState.WaitActingChange(prior, core.map.up());
            }
            return new PeeringState.Incomplete(prior);
        }
        if (!choice.want().equals(core.map.acting())) {
            requestPgTemp(core, choice);
            return new PeeringState.WaitActingChange(prior, choice.want());
        }
        core.participants = choice.participants(core.map);
        core.backfillTargets = choice.backfill();
        core.asyncRecoveryTargets = choice.asyncRecovery();
        if (choice.authority().equals(core.self)) {
            if (core.map.redundancy().isReplicated()) {
                return getMissing(prior);
            }
            PgLogSlice own = core.log.copyAfter(oldestHead(core.info));
            PeeringState waiting = adopt(prior, core.info, own);
            return waiting == null ? getMissing(prior) : waiting;
        }
        PgInfo best = core.peerInfo.get(choice.authority());
        if (best == null || core.info.lastUpdate().compareTo(best.logTail()) < 0) {
            return new PeeringState.Incomplete(prior);
        }
        core.query(choice.authority(), PgQuery.Kind.LOG, oldestHead(best));
        return new PeeringState.GetLog(prior, choice.authority());
    }

    /**
     * Returns the version from which the authoritative log must be fetched: the last_update of the peer that is
     * furthest behind. In an erasure-coded PG, stray shards count as well.
     */
    private EVersion oldestHead(PgInfo authority) {
        EVersion since = core.info.lastUpdate();
        for (Map.Entry<PgShard, PgInfo> e : core.peerInfo.entrySet()) {
            EVersion head = e.getValue().lastUpdate();
            boolean counts = core.participants.contains(e.getKey())
                    || !core.map.redundancy().isReplicated();
            if (counts && head.compareTo(authority.logTail()) >= 0 && head.compareTo(since) < 0) {
                since = head;
            }
        }
        return since;
    }

    /**
     * Merges the authoritative log into the local one, in an erasure-coded PG up to the {@link EcCommonLogHead}.
     * Returns null, or the state in which to wait instead: Down if an acknowledged write may be known only to OSDs that
     * are down, or GetLog during a probe of shards.
     */
    private @Nullable PeeringState adopt(PriorSet prior, PgInfo authority, PgLogSlice log) {
        RedundancyScheme redundancy = core.map.redundancy();
        if (redundancy.isReplicated()) {
            core.mergeLog(authority, log);
            return null;
        }
        SortedMap<PgShard, PgInfo> infos = core.allInfos();
        SortedMap<PgShard, PgInfo> lastActive = ActingSetChoice.candidates(infos);
        TreeMap<PgShard, PgInfo> restarted = new TreeMap<>(lastActive);
        restarted
                .entrySet()
                .removeIf(e -> core.map.upFrom(e.getKey().osd()) <= e.getValue().lastEpochStarted());
        SortedMap<PgShard, PgInfo> candidates = candidates(prior, lastActive, log, restarted.keySet());
        EcCommonLogHead head =
                EcCommonLogHead.of(candidates, authority, log, redundancy, restarted.keySet(), core.map.minSize());
        PriorSet absent = waitingForAll(prior).waitingForReplaced(core.map);
        if (absent.pgDown() && !head.isCertain(infos, core.info.history().lastEpochStarted(), redundancy)) {
            return new PeeringState.Down(absent);
        }
        // A restarted member may have lost a write that was acknowledged, and that just enough others have. Keeping a
        // write without a spare shard is safe only if no shard has unnoticed damage.
        EcCommonLogHead newer = EcCommonLogHead.of(candidates, authority, log, redundancy, restarted.keySet(), 0);
        if (newer.isDoubtful() && waitingForAll(prior).pgDown()) {
            return new PeeringState.Down(waitingForAll(prior)); // An absent member has the write, or never had it.
        }
        if (!newer.log().head().equals(head.log().head())) {
            ShardProbeRequest request =
                    ShardProbeRequest.of(newer, candidates, head.log().head());
            PeeringEvent.ShardsProbed probed = core.probed;
            if (probed == null || !probed.request().equals(request)) {
                core.out.probes().add(request);
                return new PeeringState.GetLog(prior, core.self);
            }
            head = probed.areIntact() ? newer : head;
        }
        core.mergeLog(head.info(), head.log());
        return null;
    }

    /** Returns the shards of the last active interval, with the infos from which the common head is chosen. */
    private SortedMap<PgShard, PgInfo> candidates(
            PriorSet prior, SortedMap<PgShard, PgInfo> candidates, PgLogSlice log, Set<PgShard> restarted) {
        if (core.readOnlyIntervals().findAny().isEmpty()) {
            return candidates;
        }
        List<PgShard> unheard = IntStream.range(0, waitingForAll(prior).pgDown() ? core.map.size() : 0)
                .filter(shard -> candidates.keySet().stream().noneMatch(member -> member.shard() == shard))
                .mapToObj(shard -> new PgShard(UpActing.NONE, shard))
                .toList();
        return EcCommonLogHead.withoutUnfinishedSettling(candidates, log, core.map.redundancy(), restarted, unheard);
    }

    /** Handles the result of a probe of shards. Returns the next state. */
    PeeringState probed(PeeringState state, PeeringEvent.ShardsProbed result) {
        if (state instanceof PeeringState.GetLog s && s.authority().equals(core.self)) {
            core.probed = result;
            return getLog(s.prior());
        }
        return state;
    }

    /**
     * Returns whether the authoritative log must be requested again, because PG infos that arrived since the query
     * select another OSD or need older entries.
     */
    private boolean isOutdated(PgShard authority, OsdPgLog reply) {
        ActingSetChoice choice = core.choose();
        return choice == null
                || !choice.authority().equals(authority)
                || reply.log().tail().compareTo(oldestHead(reply.info())) > 0;
    }

    private PriorSet waitingForAll(PriorSet prior) {
        return prior.waitingForAll(core.map, core.info.history().lastIntervalStarted());
    }

    static void requestPgTemp(PgPeeringData core, ActingSetChoice choice) {
        core.out.ask(new PeeringEffects.MonitorRequest.PgTemp(
                choice.want().equals(core.map.up()) ? List.of() : choice.want()));
    }

    /**
     * Handles a peer's PG log message: the reply to a query, or a shard's missing set after its activation. Returns the
     * next state.
     */
    PeeringState logReceived(PeeringState state, PgShard from, OsdPgLog message) {
        return switch (state) {
            case PeeringState.GetLog s when from.equals(s.authority()) -> authorityAnswered(s.prior(), from, message);
            case PeeringState.GetMissing s
            when s.awaited().contains(from) -> {
                boolean isFirstReply = !core.peerMissing.containsKey(from);
                compareWith(from, message);
                if (isFirstReply && isChangingItsShards(from, message.info())) {
                    core.query(from, PgQuery.Kind.FULL_LOG, EVersion.ZERO);
                    yield s;
                }
                TreeSet<PgShard> awaited = new TreeSet<>(s.awaited());
                awaited.remove(from);
                yield awaited.isEmpty() ? agree(s.prior()) : new PeeringState.GetMissing(s.prior(), awaited);
            }
            case PeeringState.Activating s
            when core.participants.contains(from) -> {
                activation.missingAt(from, message);
                yield s;
            }
            case PeeringState.Active s
            when core.unfound.isAsked(from) && !core.participants.contains(from) -> {
                compareWith(from, message);
                yield activation.searched(s);
            }
            default -> state;
        };
    }

    /**
     * Returns whether a former member was just told to undo writes or to catch up. That may fail for some objects, so
     * its shards do not count before it has sent its missing set again.
     */
    private boolean isChangingItsShards(PgShard peer, PgInfo reported) {
        return !core.map.redundancy().isReplicated()
                && !core.participants.contains(peer)
                && !core.peerInfo.getOrDefault(peer, reported).lastUpdate().equals(reported.lastUpdate());
    }

    private PeeringState authorityAnswered(PriorSet prior, PgShard from, OsdPgLog message) {
        PgInfo theirs = message.info();
        core.peerInfo.put(from, theirs);
        if (!core.map.redundancy().isReplicated() && isOutdated(from, message)) {
            return getLog(prior);
        }
        PeeringState waiting = adopt(prior, theirs, message.log());
        if (waiting != null) {
            return waiting;
        }
        if (theirs.lastEpochStarted() > core.info.lastEpochStarted()) {
            core.info(PgInfoUpdates.withStarted(core.info, theirs.lastEpochStarted(), theirs.lastIntervalStarted()));
        }
        core.updateHistory(theirs.history());
        if (message.log().head().equals(core.log.head())) { // otherwise it has writes to undo
            core.peerMissing.put(from, MissingSet.of(message.missing()));
        }
        return getMissing(prior);
    }

    private PeeringState getMissing(PriorSet prior) {
        TreeSet<PgShard> awaited = new TreeSet<>();
        for (PgShard peer : core.otherParticipants()) {
            PgInfo theirs = core.peerInfo.get(peer);
            if (theirs == null) {
                continue;
            }
            boolean knownToMissNothing =
                    !theirs.hasMissing() && theirs.lastUpdate().equals(core.info.lastUpdate());
            boolean willBeBackfilled = theirs.isEmpty()
                    || theirs.lastUpdate().compareTo(core.log.tail()) < 0
                    || theirs.lastBackfill().equals(ObjectId.MIN);
            if (knownToMissNothing || willBeBackfilled) {
                core.peerMissing.put(peer, new MissingSet(null));
            } else if (!core.peerMissing.containsKey(peer)) {
                // The log is requested from the last time on at which the peer was active, so that all of its divergent
                // entries are seen. The peer may have started later than its newest entry, as a primary without
                // replicas does.
                EVersion started = new EVersion(theirs.lastEpochStarted(), 0);
                EVersion common = core.log.newestUpTo(theirs.lastUpdate());
                EVersion since = started.compareTo(common) < 0 ? started : common;
                boolean whole = theirs.logTail().compareTo(since) > 0;
                core.query(peer, whole ? PgQuery.Kind.FULL_LOG : PgQuery.Kind.LOG, whole ? EVersion.ZERO : since);
                awaited.add(peer);
            }
        }
        return awaited.isEmpty() ? agree(prior) : new PeeringState.GetMissing(prior, awaited);
    }

    /** Computes the objects that a peer will miss, and the part of the log that it needs. Ceph: proc_replica_log. */
    private void compareWith(PgShard from, OsdPgLog message) {
        MissingSet theirMissing = MissingSet.of(message.missing());
        PgInfo theirs = message.info();
        if (message.log().head().compareTo(core.log.tail()) >= 0
                && !message.log().head().equals(core.log.head())) {
            EVersion common = PgLogMerge.peerAfterRewind(
                    core.log,
                    message.log(),
                    theirMissing,
                    theirs.lastBackfill(),
                    core.map.redundancy().isReplicated()
                            ? PgLogMerge.MergeEffectHandler.OF_PEER
                            : PgLogMerge.MergeEffectHandler.OF_PEER_WITH_ROLLBACK);
            if (common.compareTo(theirs.lastUpdate()) < 0) {
                theirs = PgInfoUpdates.withUpdate(theirs, common, theirs.lastComplete(), theirs.lastUserVersion());
                if (!core.map.redundancy().isReplicated() && !core.participants.contains(from)) {
                    // Members undo their divergent writes when they are activated. Others are told here, because their
                    // shards may be needed.
                    core.out.send(from, core.infoMessage(from, theirs, null, null));
                }
            }
            if (!core.map.redundancy().isReplicated() && !core.participants.contains(from)) {
                theirs = sendSkipped(from, theirs, theirMissing);
            }
        }
        core.updateHistory(theirs.history(), PgPeeringData.lastActivated(theirs));
        core.peerInfo.put(from, theirs);
        core.peerMissing.put(from, theirMissing);
    }

    /**
     * Sends a stray shard the log entries that follow its last_update, as far as they are partial writes that skipped
     * this shard. These writes did not change the shard's data, so the entries alone bring it up to date. Returns the
     * stray's updated PG info.
     */
    private PgInfo sendSkipped(PgShard to, PgInfo theirs, MissingSet theirMissing) {
        PgLogSlice later = core.log.copyAfter(theirs.lastUpdate());
        List<PgLogEntry> skipped = later.entries().stream()
                .takeWhile(entry -> EcPartialWrites.skips(entry, to.shard()))
                .toList();
        if (skipped.isEmpty()) {
            return theirs;
        }
        for (PgLogEntry entry : skipped) {
            if (theirMissing.contains(entry.object())) {
                theirMissing.happened(entry, theirs.lastBackfill());
            }
        }
        PgLogSlice sent = EcCommonLogHead.upTo(later, skipped.getLast().version());
        PgInfo after = PgInfoUpdates.withUpdate(theirs, sent.head(), theirs.lastComplete(), theirs.lastUserVersion());
        int epoch = core.map.epoch();
        OsdPgLog message = new OsdPgLog(
                epoch, after, sent, PgMissing.EMPTY, epoch, PastIntervals.EMPTY, to.shard(), core.self.shard(), null);
        core.out.send(to, message);
        return after;
    }

    /**
     * Returns whether a recent write to an erasure-coded PG is intact on too few shards to reconstruct its object.
     * Activation is then unsafe: the write may never have been acknowledged, but an active PG can no longer roll it
     * back, so the object's previous version would be lost too.
     */
    private boolean hasDoubtfulWrite() {
        EVersion started = new EVersion(core.info.history().lastEpochStarted(), 0);
        return !core.map.redundancy().isReplicated()
                && Stream.concat(Stream.of(core.missing), core.peerMissing.values().stream())
                        .flatMap(missing -> missing.items().entrySet().stream())
                        .filter(e -> e.getValue().need().compareTo(started) >= 0)
                        .anyMatch(e -> isDoubtful(e.getKey(), e.getValue().need()));
    }

    private boolean isDoubtful(ObjectId object, EVersion need) {
        return (core.log.rollbacks().canUndo(need) || core.missing.contains(object))
                && !core.unfound.isKnownToBeRecoverable(object, need);
    }

    private PeeringState agree(PriorSet prior) {
        PriorSet waiting = waitingForAll(prior);
        if (waiting.pgDown() && hasDoubtfulWrite()) {
            TreeSet<PgShard> awaited = askFormerMembers();
            // A missing member either has the write, or shows that it can be undone.
            return awaited.isEmpty() ? new PeeringState.Down(waiting) : new PeeringState.GetMissing(prior, awaited);
        }
        return core.needUpThru ? new PeeringState.WaitUpThru(prior) : activation.asPrimary();
    }

    /**
     * Requests the logs of the stray shards that were not queried yet, and returns those shards. They may have a write
     * that too few acting shards have, for example if their OSD now has another position in the PG.
     */
    private TreeSet<PgShard> askFormerMembers() {
        TreeSet<PgShard> asked = new TreeSet<>();
        core.peerInfo.forEach((peer, theirs) -> {
            if (core.map.isUp(peer.osd()) && !theirs.isEmpty() && !core.peerMissing.containsKey(peer)) {
                core.query(peer, PgQuery.Kind.FULL_LOG, EVersion.ZERO);
                asked.add(peer);
            }
        });
        return asked;
    }

    /**
     * Handles a new OSD map that does not start a new interval. Returns Reset if the map affects the prior set or an
     * awaited OSD, and otherwise the same state.
     */
    PeeringState mapped(PeeringState.Peering state) {
        if (state.prior().isAffectedBy(core.map) || awaitsDownOsd(state)) {
            return new PeeringState.Reset();
        }
        if (core.map.upThru(core.self.osd()) >= core.info.history().sameIntervalSince()) {
            core.needUpThru = false;
        }
        return state;
    }

    /** Returns whether an OSD that the state waits for has gone down. It need not be one of the prior set. */
    private boolean awaitsDownOsd(PeeringState.Peering state) {
        return switch (state) {
            case PeeringState.GetLog s -> !core.map.isUp(s.authority().osd());
            case PeeringState.WaitActingChange s ->
                s.want().stream().anyMatch(osd -> osd != PgOsdMapView.NONE && !core.map.isUp(osd));
            case PeeringState.GetMissing s -> s.awaited().stream().anyMatch(peer -> !core.map.isUp(peer.osd()));
            default -> false;
        };
    }
}
