package io.spirula.osd.peering;

import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgShard;
import io.spirula.osd.peering.RecoveryState.PauseReason;
import io.spirula.osd.peering.ReserveMessage.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The reservations of an active PG for recovery and backfill. An OSD takes part in a limited number of them, so a PG
 * needs a reservation at its own OSD first, and then at each participating peer, one after the other in the peers'
 * order. It releases them together. Ceph: the states within Active and ReplicaActive in PeeringState.
 *
 * @param recovered returns the next state when no member misses an object
 */
record RecoveryReservations(PgPeeringData core, Supplier<PeeringState> recovered) {

    /** Requests a reservation for recovery or backfill if an active PG needs either, and returns the next state. */
    PeeringState begin() {
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        if (core.needsRecovery()) {
            return beginRecovery();
        }
        core.forcedRecovery = false;
        if (needsBackfill()) {
            core.out.reserve(new PeeringEffects.ReservationRequest.RequestLocal(backfillPriority()));
            return new RecoveryState.WaitLocalBackfillReserved();
        }
        core.forcedBackfill = false;
        return recovered.get();
    }

    PeeringState on(PeeringState state, RecoveryEvent event) {
        PeeringState next = switch (state) {
            case RecoveryState s -> onPrimary(s, event);
            case ReplicaState s -> onReplica(s, event);
            case PeeringState.Clean s -> event instanceof RecoveryEvent.DoRecovery ? begin() : s;
            default -> state;
        };
        if (!next.equals(state)) {
            core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        }
        return next;
    }

    /** Releases the local and remote reservations that the new state no longer needs. */
    void left(PeeringState before, PeeringState after) {
        if (holdsLocal(before) && !holdsLocal(after)) {
            core.out.reserve(new PeeringEffects.ReservationRequest.CancelLocal());
        }
        if (holdsRemote(before) && !holdsRemote(after)) {
            core.out.reserve(new PeeringEffects.ReservationRequest.CancelRemote());
        }
        if (after instanceof PeeringState.Reset && !core.isPrimary()) {
            core.forcedRecovery = false;
            core.forcedBackfill = false;
        }
    }

    private static boolean holdsLocal(PeeringState state) {
        return state instanceof RecoveryState s && !s.isPaused();
    }

    private static boolean holdsRemote(PeeringState state) {
        return state instanceof ReplicaState && !(state instanceof ReplicaState.RepNotRecovering);
    }

    // On the primary

    private PeeringState onPrimary(RecoveryState state, RecoveryEvent event) {
        return switch (event) {
            case RecoveryEvent.DoRecovery _, RecoveryEvent.RequestBackfill _ -> state.isPaused() ? begin() : state;
            case RecoveryEvent.AllReplicasRecovered e ->
                state instanceof RecoveryState.Recovering ? proceed(state) : state;
            case RecoveryEvent.Backfilled e -> state instanceof RecoveryState.Backfilling ? proceed(state) : state;
            case RecoveryEvent.Unfound e -> {
                core.unfound.begin(); // damage may have been found after the activation
                yield pause(state, PauseReason.UNFOUND);
            }
            case RecoveryEvent.TooFull _
            when state instanceof RecoveryState.Recovering -> {
                core.out.reserve(
                        new PeeringEffects.ReservationRequest.ScheduleRetry(new RecoveryEvent.DoRecovery(), false));
                yield pause(state, PauseReason.TOOFULL);
            }
            case RecoveryEvent.LocalReserved e ->
                switch (state) {
                    case RecoveryState.WaitLocalRecoveryReserved s -> askNext(List.of(), false);
                    case RecoveryState.WaitLocalBackfillReserved s -> askNext(List.of(), true);
                    default -> state;
                };
            case RecoveryEvent.LocalPreempted e -> state.isPaused() ? state : beginAgain(state);
            case RecoveryEvent.ReserveMessageReceived e -> answered(state, e.from(), e.message());
            case RecoveryEvent.ForcePriority e -> force(state, e);
            default -> state; // a replica's event
        };
    }

    private PeeringState beginRecovery() {
        if (core.participants.stream().anyMatch(p -> core.map.isFull(p.osd()))) {
            core.out.reserve(
                    new PeeringEffects.ReservationRequest.ScheduleRetry(new RecoveryEvent.DoRecovery(), false));
            return new RecoveryState.NotRecovering(PauseReason.TOOFULL);
        }
        core.out.reserve(new PeeringEffects.ReservationRequest.RequestLocal(recoveryPriority()));
        return new RecoveryState.WaitLocalRecoveryReserved();
    }

    /** Returns an estimate of the bytes of the objects that a backfill target has already. */
    private long bytesAt(PgShard target) {
        long objects = core.count(Counter.OBJECTS);
        double done = (double) core.backfilledObjects(target, objects) / Math.max(1, objects);
        long copied = (long) (done * core.count(Counter.BYTES));
        return Math.max(copied, core.bytesBeforeBackfill.getOrDefault(target, 0L));
    }

    private PeeringState askNext(List<PgShard> asked, boolean backfill) {
        List<PgShard> all = peers(backfill);
        if (asked.size() == all.size()) {
            return backfill ? new RecoveryState.Backfilling() : new RecoveryState.Recovering();
        }
        PgShard next = all.get(asked.size());
        int priority = backfill ? backfillPriority() : recoveryPriority();
        ReserveMessage request = new ReserveMessage(backfill, Kind.REQUEST, priority);
        core.out.send(next, request.toWire(core.at(next), core.map.epoch(), core.count(Counter.BYTES), bytesAt(next)));
        List<PgShard> more = new ArrayList<>(asked);
        more.add(next);
        return backfill
                ? new RecoveryState.WaitRemoteBackfillReserved(List.copyOf(more))
                : new RecoveryState.WaitRemoteRecoveryReserved(List.copyOf(more));
    }

    /**
     * Returns the peers on which the primary needs a remote reservation, at most one per OSD. An OSD can hold several
     * shards of a PG for a while. With one request per shard, the second request could wait forever for the first to be
     * released.
     */
    private List<PgShard> peers(boolean backfill) {
        Set<Integer> osds = new HashSet<>();
        return (backfill ? core.backfillTargets : core.otherParticipants())
                .stream().filter(peer -> osds.add(peer.osd())).toList();
    }

    private PeeringState answered(RecoveryState state, PgShard from, ReserveMessage message) {
        return switch (message.kind()) {
            case GRANT ->
                switch (state) {
                    case RecoveryState.WaitRemoteRecoveryReserved s ->
                        !message.backfill() && s.asked().getLast().osd() == from.osd() ? askNext(s.asked(), false) : s;
                    case RecoveryState.WaitRemoteBackfillReserved s ->
                        message.backfill() && s.asked().getLast().osd() == from.osd() ? askNext(s.asked(), true) : s;
                    default -> state;
                };
            case REJECT_TOOFULL, REVOKE_TOOFULL -> {
                if (message.backfill() != isBackfill(state) || !isAsked(state, from)) {
                    yield state;
                }
                RecoveryEvent again =
                        message.backfill() ? new RecoveryEvent.RequestBackfill() : new RecoveryEvent.DoRecovery();
                core.out.reserve(new PeeringEffects.ReservationRequest.ScheduleRetry(again, message.backfill()));
                yield pause(state, PauseReason.TOOFULL);
            }
            case REVOKE -> isAsked(state, from) && message.backfill() == isBackfill(state) ? beginAgain(state) : state;
            case REQUEST, RELEASE -> state;
        };
    }

    /** Pauses recovery or backfill and releases the remote reservations. Returns NotRecovering or NotBackfilling. */
    private PeeringState pause(RecoveryState state, PauseReason why) {
        if (state.isPaused()) {
            return state;
        }
        release(state);
        return isBackfill(state) ? new RecoveryState.NotBackfilling(why) : new RecoveryState.NotRecovering(why);
    }

    /**
     * Releases the reservations of a finished recovery or backfill, and requests new ones if the PG needs more recovery
     * or backfill. Returns the next state.
     */
    private PeeringState proceed(RecoveryState state) {
        if (core.needsRecovery() || needsBackfill()) {
            return beginAgain(state);
        }
        release(state);
        return begin();
    }

    /** Releases all reservations and requests them again. */
    private PeeringState beginAgain(RecoveryState state) {
        release(state);
        core.out.reserve(new PeeringEffects.ReservationRequest.CancelLocal());
        return begin();
    }

    private void release(RecoveryState state) {
        asked(state).forEach(peer -> send(peer, isBackfill(state), Kind.RELEASE));
    }

    private void send(PgShard to, boolean backfill, Kind kind) {
        core.out.send(to, new ReserveMessage(backfill, kind, 0).toWire(core.at(to), core.map.epoch(), 0, 0));
    }

    private static boolean isBackfill(RecoveryState state) {
        return state instanceof RecoveryState.WaitLocalBackfillReserved
                || state instanceof RecoveryState.WaitRemoteBackfillReserved
                || state instanceof RecoveryState.Backfilling
                || state instanceof RecoveryState.NotBackfilling;
    }

    private List<PgShard> asked(RecoveryState state) {
        return switch (state) {
            case RecoveryState.WaitRemoteRecoveryReserved s -> s.asked();
            case RecoveryState.WaitRemoteBackfillReserved s -> s.asked();
            case RecoveryState.Recovering s -> peers(false);
            case RecoveryState.Backfilling s -> peers(true);
            default -> List.of();
        };
    }

    /** Returns whether the primary holds or has requested a remote reservation on an OSD. */
    private boolean isAsked(RecoveryState state, PgShard osd) {
        return asked(state).stream().anyMatch(member -> member.osd() == osd.osd());
    }

    private PeeringState force(RecoveryState state, RecoveryEvent.ForcePriority e) {
        if (e.backfill()) {
            core.forcedBackfill = e.on();
        } else {
            core.forcedRecovery = e.on();
        }
        if (holdsLocal(state)) {
            core.out.reserve(new PeeringEffects.ReservationRequest.UpdateLocal(
                    isBackfill(state) ? backfillPriority() : recoveryPriority()));
        }
        core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        return state;
    }

    // On a replica

    private PeeringState onReplica(ReplicaState state, RecoveryEvent event) {
        boolean holds = state instanceof ReplicaState.RepRecovering;
        boolean waits = holdsRemote(state) && !holds;
        boolean backfill = state instanceof ReplicaState.RepWaitBackfillReserved
                || state instanceof ReplicaState.RepRecovering s && s.backfill();
        return switch (event) {
            case RecoveryEvent.ReserveMessageReceived e -> asked(state, e.message(), e.tooFull());
            case RecoveryEvent.RemoteReserved e
            when waits -> replyToPrimary(backfill, backfill && e.tooFull() ? Kind.REJECT_TOOFULL : Kind.GRANT);
            // A waiting replica's reservation may be granted and preempted before the replica handles the grant.
            case RecoveryEvent.RemotePreempted e when waits || holds -> replyToPrimary(backfill, Kind.REVOKE);
            case RecoveryEvent.TooFull e when holds -> replyToPrimary(backfill, Kind.REVOKE_TOOFULL);
            default -> state; // a primary's event, or one for an earlier reservation
        };
    }

    private PeeringState asked(ReplicaState state, ReserveMessage message, boolean tooFull) {
        return switch (message.kind()) {
            case REQUEST -> {
                if (message.backfill() && tooFull) {
                    yield replyToPrimary(true, Kind.REJECT_TOOFULL);
                }
                if (holdsRemote(state)) {
                    core.out.reserve(new PeeringEffects.ReservationRequest.CancelRemote());
                }
                core.out.reserve(new PeeringEffects.ReservationRequest.RequestRemote(message.priority()));
                yield message.backfill()
                        ? new ReplicaState.RepWaitBackfillReserved()
                        : new ReplicaState.RepWaitRecoveryReserved();
            }
            case RELEASE -> new ReplicaState.RepNotRecovering();
            case GRANT, REJECT_TOOFULL, REVOKE_TOOFULL, REVOKE -> state;
        };
    }

    /**
     * On a replica: sends the primary a grant, rejection or revocation of its reservation, and returns the replica's
     * next state.
     */
    private ReplicaState replyToPrimary(boolean backfill, Kind kind) {
        send(core.primary(), backfill, kind);
        return kind == Kind.GRANT ? new ReplicaState.RepRecovering(backfill) : new ReplicaState.RepNotRecovering();
    }

    // The remaining work

    boolean needsBackfill() {
        return core.backfillTargets.stream().anyMatch(core::needsBackfill);
    }

    private int recoveryPriority() {
        return RecoveryPriority.recovery(
                core.map, core.completeMembers(), core.needsRecovery() || !core.isFullSize(), core.forcedRecovery);
    }

    private int backfillPriority() {
        boolean degraded = core.needsRecovery()
                || core.backfillTargets.stream().anyMatch(core.map.shards(core.map.acting())::contains);
        return RecoveryPriority.backfill(core.map, core.acting(), degraded, core.forcedBackfill);
    }
}
