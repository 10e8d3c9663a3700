package io.spirula.osd.peering;

import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLeaseAck;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.MissingSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The activation of a PG after peering: sends each replica the part of the log that it lacks, waits until all have made
 * it durable, and then lets operations continue. Ceph: PeeringState::activate and the following steps.
 */
final class PgActivation {
    private static final Logger LOG = LoggerFactory.getLogger(PgActivation.class);

    /** The number of PG log entries sent to a new backfill target, so that it can detect duplicate requests. */
    private static final int ENTRIES_FOR_BACKFILL = 250;

    private final PgPeeringData core;
    private final RecoveryReservations recovery;
    /** On a replica: the last read lease that the primary requested, or null. */
    private @Nullable PgLease grantedLease;

    PgActivation(PgPeeringData core) {
        this.core = core;
        recovery = new RecoveryReservations(core, this::recovered);
    }

    /** Returns the state machine for the recovery and backfill reservations of the activated PG. */
    RecoveryReservations recovery() {
        return recovery;
    }

    PeeringState asPrimary() {
        if (core.isWriteable()) {
            core.info(PgInfoUpdates.withStarted(core.info, core.map.epoch(), core.interval()));
        }
        core.updateInfoFromLog();
        core.ownCopyVerified |= core.info.lastUpdate().equals(EVersion.ZERO);
        if (core.mayHaveReadOnlyPrimary()) {
            // A read-only interval counts as no activation, so the bounds that peers report may ignore its lease.
            core.lease.assumeFull();
        }
        core.lease.activate(
                core.downPriorOsds(),
                core.map,
                core.otherParticipants().stream().map(PgShard::osd).toList());
        core.otherParticipants().forEach(this::bringUpToDate);
        core.unfound.reset();
        if (core.needsRecovery()) {
            core.unfound.begin();
        }
        core.out.whenDurable().add(new PeeringEvent.ActivateCommitted(core.map.epoch()));
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        return new PeeringState.Activating(Set.of());
    }

    private void bringUpToDate(PgShard peer) {
        PgInfo theirs = core.peerInfo.getOrDefault(peer, PgInfo.empty(core.pg));
        MissingSet theirMissing = core.peerMissing.computeIfAbsent(peer, p -> new MissingSet(null));
        PastIntervals past = theirs.doesNotExist() ? core.past : PastIntervals.EMPTY;
        PgLogSlice sent;
        PgInfo shared = core.info;
        if (theirs.lastUpdate().equals(core.info.lastUpdate()) && !theirs.isEmpty()) {
            core.shareInfo(peer);
            core.peerInfo.put(peer, upToDate(theirs, theirMissing));
            return;
        } else if (core.log.tail().compareTo(theirs.lastUpdate()) > 0
                || theirs.logTail().compareTo(core.log.head()) > 0
                || theirs.lastBackfill().equals(ObjectId.MIN)
                || core.backfillTargets.contains(peer) && theirs.lastBackfill().max()) {
            // No part of the log helps this replica: all objects are copied, from the first one on.
            sent = core.log.copyNewest(ENTRIES_FOR_BACKFILL);
            if (theirs.lastBackfill().max()) { // The statistics of an incomplete copy are its primary's.
                core.bytesBeforeBackfill.put(peer, theirs.stats().stats().get(Counter.BYTES));
            }
            theirs = PgInfoUpdates.withBackfill(core.info, ObjectId.MIN);
            shared = PgInfoUpdates.withLogTail(theirs, sent.tail());
            theirMissing = new MissingSet(null);
            core.peerMissing.put(peer, theirMissing);
        } else {
            sent = core.log.copyAfter(theirs.lastUpdate());
            for (PgLogEntry entry : sent.entries()) {
                if (!theirMissing.isSkippedBy(entry, peer.shard())) {
                    theirMissing.happened(entry, theirs.lastBackfill());
                }
            }
        }
        core.sendLog(peer, core.map.epoch(), shared, sent, past);
        core.peerInfo.put(peer, upToDate(theirs, theirMissing));
    }

    private PgInfo upToDate(PgInfo theirs, MissingSet theirMissing) {
        EVersion complete = theirMissing.isEmpty() ? core.info.lastUpdate() : theirs.lastComplete();
        return PgInfoUpdates.withUpdate(theirs, core.info.lastUpdate(), complete, core.info.lastUserVersion());
    }

    /**
     * On a replica: handles the primary's activation message that carries PG log entries (MOSDPGLog). Returns the next
     * state.
     */
    PeeringState withLog(OsdPgLog message) {
        PgInfo theirs = message.info();
        grantLease(message.lease());
        core.updateHistory(theirs.history());
        if (!message.pastIntervals().isEmpty() && core.past.isEmpty()) {
            core.past(message.pastIntervals());
        }
        if (theirs.lastBackfill().equals(ObjectId.MIN)) {
            core.log.rollbacks().clear(core.out.transaction());
            core.merge().replace(message.log());
            PgInfo fresh =
                    theirs.toBuilder().pg(core.pg).history(core.info.history()).build();
            core.info(PgInfoUpdates.withStarted(fresh, core.info.lastEpochStarted(), core.info.lastIntervalStarted()));
            core.updateInfoFromLog(theirs.lastUserVersion());
        } else {
            core.mergeLog(theirs, message.log());
        }
        return asReplica(theirs.lastEpochStarted());
    }

    /**
     * On a replica: handles the primary's activation message without log entries (MOSDPGInfo2), and rewinds divergent
     * entries. Returns the next state.
     */
    PeeringState withInfo(OsdPgInfo2 message) {
        grantLease(message.lease());
        core.updateHistory(message.info().history());
        if (core.info.lastUpdate().compareTo(message.info().lastUpdate()) > 0) {
            core.rewindTo(message.info());
        }
        return asReplica(message.info().lastEpochStarted());
    }

    private PeeringState asReplica(int epochStarted) {
        core.sendNotify = false;
        core.ownCopyVerified |=
                core.keepsVerification() && core.info.lastUpdate().equals(EVersion.ZERO);
        boolean acting = core.map.shards(core.map.acting()).contains(core.self);
        if (acting && core.info.lastEpochStarted() < epochStarted) {
            core.info(PgInfoUpdates.withStarted(core.info, epochStarted, core.interval()));
        }
        core.out.whenDurable().add(new PeeringEvent.ActivateCommitted(core.map.epoch()));
        return new ReplicaState.RepNotRecovering();
    }

    /**
     * On a replica: grants the primary's read lease, if the message carries one. A later primary must wait until that
     * lease has expired.
     */
    void grantLease(@Nullable PgLease lease) {
        if (lease != null) {
            core.lease.grant(lease);
            grantedLease = lease;
        }
    }

    /** Tells the primary that this replica's activation is durable. */
    void notifyPrimary() {
        if (!core.map.redundancy().isReplicated() && !core.missing.isEmpty()) {
            LOG.debug("this OSD tells the primary {} which shards it misses after its activation", core.primary());
            // The primary cannot compute which writes this OSD was unable to undo, or to catch up with.
            EVersion head = core.log.head();
            PgLogSlice none = new PgLogSlice(head, head, List.of(), head, head, List.of());
            core.sendLog(core.primary(), core.map.epoch(), core.info, none, PastIntervals.EMPTY);
        }
        int started = Math.max(core.info.history().lastEpochStarted(), core.info.lastEpochStarted());
        PgHistory history = core.info.history().with(b -> b.started(started, core.interval()));
        PgInfo activated = PgInfoUpdates.withHistory(core.info, history);
        PgLeaseAck ack = grantedLease == null ? null : new PgLeaseAck(grantedLease.readableUntilUpperBound());
        core.out.send(core.primary(), core.infoMessage(core.primary(), core.infoForPeer(activated), null, ack));
    }

    /** On the primary: stores the missing set that a shard of an erasure-coded PG reports after its activation. */
    void missingAt(PgShard participant, OsdPgLog message) {
        PgInfo theirs = core.peerInfo.get(participant);
        if (theirs != null && message.log().head().equals(core.log.head())) {
            core.peerMissing.put(participant, MissingSet.of(message.missing()));
            core.peerInfo.put(
                    participant,
                    theirs.toBuilder()
                            .lastComplete(message.info().lastComplete())
                            .build());
            core.unfound.begin();
        }
    }

    /**
     * On the primary: records that an OSD has committed its activation. Returns the next state, which is Activating
     * until all OSDs have.
     */
    PeeringState activated(PeeringState.Activating state, PgShard participant) {
        SortedSet<PgShard> activated = new TreeSet<>(state.activated());
        activated.add(participant);
        return activated.containsAll(core.participants) ? allActivated() : new PeeringState.Activating(activated);
    }

    private PeeringState allActivated() {
        if (core.info.history().lastEpochStarted() == 0) {
            core.out.ask(new PeeringEffects.MonitorRequest.PgCreated());
        }
        core.history(h -> h.started(core.info.lastEpochStarted(), core.info.lastIntervalStarted()));
        core.otherParticipants().forEach(core::shareInfo);
        core.out.notice(
                core.isServing()
                        ? PeeringEffects.PgComponentNotice.ACTIVE
                        : core.map.isReadOnly()
                                ? PeeringEffects.PgComponentNotice.READ_ONLY
                                : PeeringEffects.PgComponentNotice.PEERED);
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        return recovery.begin();
    }

    /**
     * Restarts paused recovery after a stray OSD has sent its log, because it may have unfound objects. Returns the
     * next state.
     */
    PeeringState searched(PeeringState.Active state) {
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        return state instanceof RecoveryState s ? recovery.on(s, new RecoveryEvent.DoRecovery()) : state;
    }

    /**
     * Handles the end of recovery and backfill: requests another acting set if a better one is possible now, and
     * otherwise marks the PG clean. Returns the next state.
     */
    PeeringState recovered() {
        core.updateInfoFromLog();
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        if (!core.map.acting().equals(core.map.up())) {
            ActingSetChoice choice = core.choose();
            if (choice != null && !choice.want().equals(core.map.acting())) {
                PrimaryPeering.requestPgTemp(core, choice);
                return new PeeringState.Recovered();
            }
        }
        if (core.isFullSize()) {
            // The past intervals must be kept as long as a former primary may still serve.
            if (core.lease.isWaiting()) {
                return new PeeringState.Recovered();
            }
            core.history(h -> h.clean(core.map.epoch(), core.interval()));
            core.past(PastIntervals.EMPTY);
            core.out.notice(PeeringEffects.PgComponentNotice.CLEAN);
            core.purgeStrays();
        }
        core.otherParticipants().forEach(core::shareInfo);
        return new PeeringState.Clean();
    }
}
