package io.spirula.common.admission;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.TenantScheduler;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the prices of the requests that client entities (cephx keys) send to a monitor or a manager, and queues them in
 * arrival order while their entity pauses or has too many in flight. They are queued encoded, so that their size is
 * known, and count against the messenger's budget. Daemons and clients that may manage keys are not limited.
 */
public final class ClientRequestQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRequestQueue.class);
    private static final long CHARGE_MAX = Duration.ofSeconds(10).toNanos();

    /** One entity gets at most a quarter of the reactor's time after a burst, even if it is alone. */
    private static final TenantScheduler.Prices PRICES =
            new TenantScheduler.Prices(Duration.ZERO, 4, Duration.ofSeconds(5), Duration.ofMinutes(5));

    /**
     * The nanoseconds charged to a client for receiving a request and sending its reply, which the handler's measured
     * time does not include.
     */
    private static final long REQUEST_CHARGE = Duration.ofMillis(1).toNanos() / 2;

    private static final long RECORD_CHARGE = Duration.ofMillis(10).toNanos();
    private static final long COMMIT_CHARGE = Duration.ofMillis(50).toNanos();
    private static final long SUBSCRIBER_CHARGE = Duration.ofMillis(1).toNanos() / 20;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** The fixed overhead in bytes that is added to each request's message size for the memory limits. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    private static final long WAITING_BYTES_MAX = 32 << 20;
    private static final long IN_FLIGHT_BYTES_MAX = 32 * OVERHEAD_BYTES;

    /**
     * The time after which an unanswered request no longer counts as in flight, so that it stops blocking the client's
     * other requests.
     */
    private static final Duration IN_FLIGHT_MAX = Duration.ofSeconds(10);

    /**
     * The longest time for which an unanswered request counts against its client's memory limit. After this time the
     * monitor has dropped the request anyway.
     */
    private static final Duration OVERDUE_MAX = Duration.ofMinutes(10);

    /** Handles a client's request when it leaves the queue. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Processes a dequeued request.
         *
         * @param done must be called when the request has been answered or dropped
         */
        void handle(Message message, Runnable done);
    }

    private record QueuedRequest(Connection connection, int heldBytes, Payload payload, Handler handler) {}

    private final Reactor reactor;
    private final IntSupplier sessions;
    private final LongSupplier lastCommitted;
    private final Map<EntityName, ClientQueue> shares = new TreeMap<>();
    private final TenantScheduler scheduler;
    private final SharedBudget memory;
    private final SharedBudget inFlight;

    /**
     * Creates an empty queue for the requests that run on a daemon's reactor.
     *
     * @param sessions returns the number of sessions, each of which may receive the maps of a commit
     * @param lastCommitted returns the version of the last commit
     */
    public ClientRequestQueue(
            Reactor reactor, ThrottleLedger ledger, IntSupplier sessions, LongSupplier lastCommitted) {
        scheduler = new TenantScheduler(reactor, ledger, TenantScheduler.Slices.NONE, PRICES, () -> true);
        SharedBudget.Rule strict = (budget, used, more) -> used + more <= budget.limit();
        memory = new SharedBudget("request memory", WAITING_BYTES_MAX, strict, ledger);
        inFlight = new SharedBudget("requests in flight", IN_FLIGHT_BYTES_MAX, strict, ledger);
        this.reactor = reactor;
        this.sessions = sessions;
        this.lastCommitted = lastCommitted;
    }

    /**
     * Runs a client's request now, or queues it if the client entity {@code key} is over its limits. Returns false and
     * drops the request if the entity has too many bytes queued.
     */
    public boolean submit(EntityName key, MonCaps caps, Connection connection, Message message, Handler handler) {
        if (key.type() != EntityType.CLIENT || caps.managesKeys()) {
            handler.handle(message, () -> {});
            return true;
        }
        return shares.computeIfAbsent(key, ClientQueue::new).submit(connection, message, handler);
    }

    /** Runs work for a request, and charges its CPU time to the rate limit of the client entity {@code key}. */
    public void runFor(EntityName key, Runnable work) {
        ClientQueue share = shares.get(key);
        if (share == null) {
            work.run();
        } else {
            share.time.measure(work);
        }
    }

    /** Charges work that ran elsewhere, such as in the manager, to the rate limit of the client entity {@code key}. */
    public void chargeTime(EntityName key, long nanos) {
        charge(key, (long) (PRICES.factor() * nanos), TenantScheduler.CPU_TIME);
    }

    /**
     * Charges records that all monitors must store, such as cluster log entries, to the rate limit of the client entity
     * {@code key}.
     */
    public void chargeRecords(EntityName key, int count) {
        charge(key, count * RECORD_CHARGE, "log entries");
    }

    /**
     * Charges the next Paxos commit to the rate limit of the client entity {@code key}, at most once per commit. The
     * cost grows with the number of sessions, which may all receive the new maps.
     */
    public void chargeCommit(EntityName key) {
        ClientQueue share = shares.get(key);
        if (share != null && share.chargedVersion != lastCommitted.getAsLong()) {
            share.chargedVersion = lastCommitted.getAsLong();
            charge(key, Math.min(SECOND, COMMIT_CHARGE + sessions.getAsInt() * SUBSCRIBER_CHARGE), "commits");
        }
    }

    private void charge(EntityName key, long nanos, String reason) {
        ClientQueue share = shares.get(key);
        if (share != null) {
            share.time.charge(Math.min(nanos, CHARGE_MAX), reason);
        }
    }

    /** Drops the queued requests of closed connections, and removes the state of idle client entities. */
    public void tick() {
        shares.values().forEach(ClientQueue::dropClosed);
        shares.values()
                .removeIf(share -> share.waitingBytes.used() + share.inFlightBytes.used() == 0 && share.time.isIdle());
    }

    /** The request queue and the rate limit state of one client entity. */
    private final class ClientQueue {
        private final EntityName key;
        private final ArrayDeque<QueuedRequest> waiting = new ArrayDeque<>();
        private final TenantScheduler.Tenant time;

        /** The bytes of the queued and of the overdue requests. */
        private final SharedBudget.Account waitingBytes;

        private final SharedBudget.Account inFlightBytes;
        private long chargedVersion = -1;
        private boolean scheduled;

        ClientQueue(EntityName key) {
            this.key = key;
            time = scheduler.newTenant(key.toString(), this::schedule);
            waitingBytes = memory.newAccount(key.toString());
            inFlightBytes = inFlight.newAccount(key.toString());
        }

        private boolean mayStart() {
            return !time.isPaused() && inFlightBytes.fits(1);
        }

        boolean submit(Connection connection, Message message, Handler handler) {
            Payload payload;
            try {
                payload = message.type().encode(message);
            } catch (RuntimeException e) {
                // A decoder may accept values that its encoder refuses. That must not end the daemon.
                LOG.debug("dropped a request of {} that cannot be encoded", key, e);
                return false;
            }
            if (!waitingBytes.admits(bytes(payload))) {
                return false;
            }
            if (waiting.isEmpty() && mayStart()) {
                start(bytes(payload), () -> message, handler);
            } else {
                if (!inFlightBytes.fits(1)) {
                    inFlightBytes.record(ThrottleLedger.Effect.QUEUED);
                }
                waitingBytes.add(bytes(payload));
                waiting.add(new QueuedRequest(connection, connection.hold(OVERHEAD_BYTES), payload, handler));
                schedule();
            }
            return true;
        }

        private static long bytes(Payload payload) {
            return (long) payload.size() + OVERHEAD_BYTES;
        }

        private void start(long bytes, Supplier<Message> message, Handler handler) {
            inFlightBytes.add(bytes);
            charge(key, REQUEST_CHARGE, "request rate");
            InFlightRequest request = new InFlightRequest(bytes);
            runFor(key, () -> handler.handle(message.get(), request::end));
        }

        /** A request that has no answer yet. */
        private final class InFlightRequest {
            private long bytes;
            private boolean isOverdue;
            private Reactor.Timer deadline;

            InFlightRequest(long bytes) {
                this.bytes = bytes;
                deadline = reactor.schedule(IN_FLIGHT_MAX, this::becomeOverdue);
            }

            private void becomeOverdue() {
                isOverdue = true;
                inFlightBytes.add(-bytes);
                waitingBytes.add(bytes);
                deadline = reactor.schedule(OVERDUE_MAX, this::end);
                schedule();
            }

            void end() {
                deadline.cancel();
                if (isOverdue) {
                    waitingBytes.add(-bytes);
                } else {
                    inFlightBytes.add(-bytes);
                }
                bytes = 0;
                schedule();
            }
        }

        /**
         * Schedules the next queued request if it may start. Each request runs in its own reactor task, so that other
         * clients' requests are interleaved.
         */
        private void schedule() {
            if (!scheduled && !waiting.isEmpty() && mayStart()) {
                scheduled = true;
                reactor.schedule(Duration.ZERO, this::startNext);
            }
        }

        private void startNext() {
            scheduled = false;
            if (!waiting.isEmpty() && mayStart()) {
                QueuedRequest next = waiting.remove();
                release(next);
                try {
                    if (!next.connection.isClosed()) {
                        start(bytes(next.payload), () -> DaemonMessages.REGISTRY.decode(next.payload), next.handler);
                    }
                } catch (MalformedInput e) {
                    LOG.debug("dropped a malformed request of {}: {}", key, e.getMessage());
                }
            }
            schedule();
        }

        void dropClosed() {
            waiting.stream().filter(w -> w.connection.isClosed()).forEach(this::release);
            waiting.removeIf(w -> w.connection.isClosed());
        }

        private void release(QueuedRequest w) {
            waitingBytes.add(-bytes(w.payload));
            w.connection.release(w.heldBytes);
        }
    }
}
