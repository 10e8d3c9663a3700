package io.spirula.osd.peering;

import io.spirula.common.message.Message;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The effects of a peering event, in the order in which they are carried out: the notices that cancel earlier work, the
 * transaction, the messages to send now, and, once the transaction is durable, further messages and events.
 *
 * @param transaction the changes to submit; submitted even if empty when something waits for it
 * @param skipped the merged log entries of writes that skip this shard, oldest first. The caller adds their changes of
 *     the objects' infos to the transaction.
 * @param diverged the objects whose writes the transaction undoes, each with its version before them
 * @param monitor the requests to the monitors, which the caller repeats until the map shows them
 */
public record Effects(
        Transaction transaction,
        List<PgLogEntry> skipped,
        Map<ObjectId, EVersion> diverged,
        List<Send> now,
        List<PeeringEvent> whenDurable,
        List<MonitorRequest> monitor,
        List<Reservation> reservations,
        Set<Notice> notices) {
    /** A message to another shard of the same group. */
    public record Send(PgShard to, Message message) {}

    /** A change that only the monitors can make. */
    public sealed interface MonitorRequest {
        /** Requests that the map shows this OSD as alive in {@code epoch}. Ceph: MOSDAlive. */
        record UpThru(int epoch) implements MonitorRequest {}

        /** Requests another acting set for now; an empty one stands for the up set. Ceph: MOSDPGTemp. */
        record PgTemp(List<Integer> acting) implements MonitorRequest {}

        /** Reports that a new group has started. Ceph: MOSDPGCreated. */
        record PgCreated() implements MonitorRequest {}
    }

    /**
     * A request for one of this OSD's limited reservations for recovery and backfill. Each is requested once and
     * released once.
     */
    public sealed interface Reservation {
        /**
         * On a primary: answered by {@link RecoveryEvent.LocalReserved}, and ended by
         * {@link RecoveryEvent.LocalPreempted}.
         */
        record RequestLocal(int priority) implements Reservation {}

        /** Changes the priority of the group's reservation or request. */
        record UpdateLocal(int priority) implements Reservation {}

        record CancelLocal() implements Reservation {}

        /**
         * On a replica: answered by {@link RecoveryEvent.RemoteReserved}, and ended by
         * {@link RecoveryEvent.RemotePreempted}.
         */
        record RequestRemote(int priority) implements Reservation {}

        record CancelRemote() implements Reservation {}

        /** Schedules the event after osd_recovery_retry_interval or osd_backfill_retry_interval. */
        record Retry(RecoveryEvent event, boolean backfill) implements Reservation {}
    }

    /** Notices for the other parts of the group. */
    public enum Notice {
        /** A new interval has begun: operations in progress are void, clients will repeat them, and recovery stops. */
        INTERVAL_CHANGED,
        /** The group serves clients from now on. */
        ACTIVE,
        /** The group's copy on this OSD is not needed any more and has to be removed. */
        REMOVE,
        /** The primary may serve, for the first time or again: requests that waited for its lease continue. */
        READABLE,
        /** The group has peered with fewer members than min_size: it serves no clients. */
        PEERED,
        CLEAN,
        /** The group's statistics have changed and should be reported. */
        STATS
    }

    /** Creates the effects of an event that is about to be handled. */
    Effects() {
        this(
                new Transaction(),
                new ArrayList<>(),
                new HashMap<>(0),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                EnumSet.noneOf(Notice.class));
    }

    void send(PgShard to, Message message) {
        now.add(new Send(to, message));
    }

    void ask(MonitorRequest request) {
        monitor.add(request);
    }

    void reserve(Reservation reservation) {
        reservations.add(reservation);
    }

    void notice(Notice notice) {
        notices.add(notice);
    }
}
