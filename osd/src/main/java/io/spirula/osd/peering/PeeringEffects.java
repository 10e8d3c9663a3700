package io.spirula.osd.peering;

import io.spirula.common.message.Message;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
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
 * @param diverged the objects whose writes the transaction undoes, each with their log entries, oldest first
 * @param monitor the requests to the monitors, which the caller repeats until the OSD map shows them
 */
public record PeeringEffects(
        Transaction transaction,
        List<PgLogEntry> skipped,
        Map<ObjectId, List<PgLogEntry>> diverged,
        List<MessageToPeer> now,
        List<PeeringEvent> whenDurable,
        List<MonitorRequest> monitor,
        List<ReservationRequest> reservations,
        List<ShardProbeRequest> probes,
        Set<PgComponentNotice> notices) {
    /** A message to another shard of the same PG. */
    public record MessageToPeer(PgShard to, Message message) {}

    /** A request from peering to the monitors, such as for a new up_thru or pg_temp. */
    public sealed interface MonitorRequest {
        /** Asks the monitors to raise this OSD's up_thru to {@code epoch}. Ceph: MOSDAlive. */
        record UpThru(int epoch) implements MonitorRequest {}

        /**
         * Asks the monitors for a temporary acting set (pg_temp). An empty list removes it, so that the up set applies.
         * Ceph: MOSDPGTemp.
         */
        record PgTemp(List<Integer> acting) implements MonitorRequest {}

        /** Reports that a new PG has started. Ceph: MOSDPGCreated. */
        record PgCreated() implements MonitorRequest {}
    }

    /**
     * A request for one of this OSD's limited reservations for recovery and backfill. Each is requested once and
     * released once.
     */
    public sealed interface ReservationRequest {
        /**
         * On a primary: requests a local recovery or backfill reservation. {@link RecoveryEvent.LocalReserved} grants
         * it, and {@link RecoveryEvent.LocalPreempted} revokes it.
         */
        record RequestLocal(int priority) implements ReservationRequest {}

        /** Changes the priority of the PG's reservation or request. */
        record UpdateLocal(int priority) implements ReservationRequest {}

        record CancelLocal() implements ReservationRequest {}

        /**
         * On a replica: requests a remote recovery or backfill reservation for the primary.
         * {@link RecoveryEvent.RemoteReserved} grants it, and {@link RecoveryEvent.RemotePreempted} revokes it.
         */
        record RequestRemote(int priority) implements ReservationRequest {}

        record CancelRemote() implements ReservationRequest {}

        /** Schedules the event after osd_recovery_retry_interval or osd_backfill_retry_interval. */
        record ScheduleRetry(RecoveryEvent event, boolean backfill) implements ReservationRequest {}
    }

    /** The notifications from peering to the other components of a PG, such as the op path and recovery. */
    public enum PgComponentNotice {
        /** A new interval has begun: operations in flight are dropped, clients will resend them, and recovery stops. */
        INTERVAL_CHANGED,
        /** The PG serves clients from now on. */
        ACTIVE,
        /** The PG's copy on this OSD is not needed any more and has to be removed. */
        REMOVE,
        /** The primary holds a valid read lease: requests that waited for the lease continue. */
        READABLE,
        /** The PG has peered with fewer members than min_size, and serves reads from now on. */
        READ_ONLY,
        /** The PG has peered, but serves no clients, as before a merge. */
        PEERED,
        CLEAN,
        /** The PG's statistics have changed and should be reported. */
        STATS
    }

    /** Creates empty effects, to be filled while a peering event is handled. */
    PeeringEffects() {
        this(
                new Transaction(),
                new ArrayList<>(),
                new HashMap<>(0),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(0),
                EnumSet.noneOf(PgComponentNotice.class));
    }

    void send(PgShard to, Message message) {
        now.add(new MessageToPeer(to, message));
    }

    void ask(MonitorRequest request) {
        monitor.add(request);
    }

    void reserve(ReservationRequest reservation) {
        reservations.add(reservation);
    }

    void notice(PgComponentNotice notice) {
        notices.add(notice);
    }
}
