package io.spirula.common.control;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.registry.DaemonMessages;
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
 * Shares a daemon's reactor and memory between the keys of clients, however many connections each key has. Daemons and
 * keys that manage keys are not limited.
 *
 * <p>The time that a request takes becomes a debt of its key, which passing time pays off. While the debt exceeds
 * {@link #BURST}, or too many of its requests are in flight, the key's requests wait in the order of their arrival.
 * They wait encoded, so that their size is known. The messenger counts them and stops reading from the client.
 */
public final class RequestQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RequestQueue.class);
    private static final long BURST = Duration.ofSeconds(5).toNanos();
    private static final long CHARGE_MAX = Duration.ofSeconds(10).toNanos();

    /** The debt for a unit of time: a key gets a quarter of the reactor. */
    private static final int PRICE = 4;

    /** The debt for receiving a request and sending its answer, which the handler's time does not include. */
    private static final long REQUEST_CHARGE = Duration.ofMillis(1).toNanos() / 2;

    private static final long RECORD_CHARGE = Duration.ofMillis(10).toNanos();
    private static final long COMMIT_CHARGE = Duration.ofMillis(50).toNanos();
    private static final long SUBSCRIBER_CHARGE = Duration.ofMillis(1).toNanos() / 20;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** The bytes that a request counts in addition to its message. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    private static final long WAITING_BYTES_MAX = 32 << 20;
    private static final long IN_FLIGHT_BYTES_MAX = 32 * OVERHEAD_BYTES;

    /** The time after which a request without an answer stops holding up its key's other requests. */
    private static final Duration IN_FLIGHT_MAX = Duration.ofSeconds(10);

    /** The further time for which its bytes count. By then the monitor has dropped the request. */
    private static final Duration OVERDUE_MAX = Duration.ofMinutes(10);

    /** Handles a request when it is its turn. */
    @FunctionalInterface
    public interface Handler {
        /** @param done must be called when the request has been answered or dropped */
        void handle(Message message, Runnable done);
    }

    private record Waiting(Connection connection, int heldBytes, Payload payload, Handler handler) {}

    private final Reactor reactor;
    private final IntSupplier sessions;
    private final LongSupplier lastCommitted;
    private final Map<EntityName, Share> shares = new TreeMap<>();
    private boolean measuring;

    /**
     * @param sessions returns the number of sessions, each of which may receive the maps of a commit
     * @param lastCommitted returns the version of the last commit
     */
    public RequestQueue(Reactor reactor, IntSupplier sessions, LongSupplier lastCommitted) {
        this.reactor = reactor;
        this.sessions = sessions;
        this.lastCommitted = lastCommitted;
    }

    private long now() {
        return reactor.clock().nanoTime();
    }

    /** Handles a request now or later. Returns false, and drops it, if too many bytes of its key are waiting. */
    public boolean submit(EntityName key, MonCaps caps, Connection connection, Message message, Handler handler) {
        if (key.type() != EntityType.CLIENT || caps.managesKeys()) {
            handler.handle(message, () -> {});
            return true;
        }
        return shares.computeIfAbsent(key, Share::new).submit(connection, message, handler);
    }

    /** Runs work of a request, and charges its time to a key. */
    public void runFor(EntityName key, Runnable work) {
        if (measuring) {
            work.run();
            return;
        }
        long start = now();
        measuring = true;
        try {
            work.run();
        } finally {
            measuring = false;
        }
        chargeTime(key, now() - start);
    }

    /** Charges a key for the time of work that ran elsewhere, such as in the manager. */
    public void chargeTime(EntityName key, long nanos) {
        charge(key, PRICE * nanos);
    }

    /** Charges a key for records that all monitors store, such as entries of the log. */
    public void chargeRecords(EntityName key, int count) {
        charge(key, count * RECORD_CHARGE);
    }

    /** Charges a key once for the next commit, whose maps all sessions may have subscribed to. */
    public void chargeCommit(EntityName key) {
        Share share = shares.get(key);
        if (share != null && share.chargedVersion != lastCommitted.getAsLong()) {
            share.chargedVersion = lastCommitted.getAsLong();
            charge(key, Math.min(SECOND, COMMIT_CHARGE + sessions.getAsInt() * SUBSCRIBER_CHARGE));
        }
    }

    private void charge(EntityName key, long nanos) {
        Share share = shares.get(key);
        if (share != null) {
            share.paidAtNanos = now() + share.debt() + Math.min(nanos, CHARGE_MAX);
        }
    }

    /** Drops the requests of closed connections, and forgets idle keys. */
    public void tick() {
        shares.values().forEach(Share::dropClosed);
        shares.values()
                .removeIf(share ->
                        share.waiting.isEmpty() && share.inFlightBytes + share.overdueBytes == 0 && share.debt() == 0);
    }

    /** The requests and the debt of one key. */
    private final class Share {
        private final EntityName key;
        private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
        private long waitingBytes;
        private long inFlightBytes;
        private long overdueBytes;
        private long paidAtNanos = now();
        private long chargedVersion = -1;
        private boolean scheduled;

        Share(EntityName key) {
            this.key = key;
        }

        long debt() {
            return Math.max(0, paidAtNanos - now());
        }

        private boolean mayStart() {
            return debt() <= BURST && inFlightBytes < IN_FLIGHT_BYTES_MAX;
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
            if (waitingBytes + overdueBytes + bytes(payload) > WAITING_BYTES_MAX) {
                return false;
            }
            if (waiting.isEmpty() && mayStart()) {
                start(bytes(payload), () -> message, handler);
            } else {
                waitingBytes += bytes(payload);
                waiting.add(new Waiting(connection, connection.hold(OVERHEAD_BYTES), payload, handler));
                schedule();
            }
            return true;
        }

        private static long bytes(Payload payload) {
            return (long) payload.size() + OVERHEAD_BYTES;
        }

        private void start(long bytes, Supplier<Message> message, Handler handler) {
            inFlightBytes += bytes;
            charge(key, REQUEST_CHARGE);
            Started request = new Started(bytes);
            runFor(key, () -> handler.handle(message.get(), request::end));
        }

        /** A request that has no answer yet. */
        private final class Started {
            private long bytes;
            private boolean isOverdue;
            private Reactor.Timer deadline;

            Started(long bytes) {
                this.bytes = bytes;
                deadline = reactor.schedule(IN_FLIGHT_MAX, this::becomeOverdue);
            }

            private void becomeOverdue() {
                isOverdue = true;
                inFlightBytes -= bytes;
                overdueBytes += bytes;
                deadline = reactor.schedule(OVERDUE_MAX, this::end);
                schedule();
            }

            void end() {
                deadline.cancel();
                if (isOverdue) {
                    overdueBytes -= bytes;
                } else {
                    inFlightBytes -= bytes;
                }
                bytes = 0;
                schedule();
            }
        }

        /** Starts one request in each turn of the reactor, so that other clients' requests are read in between. */
        private void schedule() {
            if (!scheduled && !waiting.isEmpty() && inFlightBytes < IN_FLIGHT_BYTES_MAX) {
                scheduled = true;
                reactor.schedule(Duration.ofNanos(Math.max(0, debt() - BURST)), this::startNext);
            }
        }

        private void startNext() {
            scheduled = false;
            if (!waiting.isEmpty() && mayStart()) {
                Waiting next = waiting.remove();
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

        private void release(Waiting w) {
            waitingBytes -= bytes(w.payload);
            w.connection.release(w.heldBytes);
        }
    }
}
