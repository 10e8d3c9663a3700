package io.spirula.osd.pg;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityType;
import io.spirula.osd.client.ClientOp;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that wait for an OSD map, in the order of their arrival. Clients and daemons have separate limits; when
 * one is exceeded, the sender that uses the most of it is {@linkplain OsdServicesForPg#disconnect disconnected}. A
 * message is never dropped alone, but with its session and all other messages of that session: otherwise a replica
 * could apply a write without the one before. Ceph's queues have no limit.
 */
final class MapWaitQueue {
    private static final Logger LOG = LoggerFactory.getLogger(MapWaitQueue.class);
    private static final int MAX_MESSAGES = 50_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * A message that waits for the OSD map of {@code epoch}.
     *
     * @param op the request that the message carries; null for other messages
     * @param share the part of the clients' or the daemons' limit that the message takes
     */
    private record Waiter(
            Connection sender, int epoch, @Nullable ClientOp op, long share, long sinceNanos, Runnable task) {
        boolean isOfDaemon() {
            return isDaemon(sender);
        }

        /** Returns a key that all connections of one daemon, or of one client's user, have in common. */
        Object owner() {
            return op == null || isOfDaemon() ? sender.peerId() : op.user();
        }
    }

    private final OsdServicesForPg host;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long clientMessages;
    private long daemonBytes;

    MapWaitQueue(OsdServicesForPg host) {
        this.host = host;
    }

    private static boolean isDaemon(Connection sender) {
        return sender.peerType() == EntityType.OSD || sender.peerType() == EntityType.MON;
    }

    /**
     * Queues the task that handles a message. The bytes of clients' messages are not counted, because the messenger
     * limits them.
     *
     * @param op the request that the message carries; null for other messages
     */
    void add(Connection sender, Message message, int epoch, @Nullable ClientOp op, Runnable task) {
        long bytesMax = host.waitingBytesMax();
        boolean daemon = isDaemon(sender);
        long share = daemon ? Math.max(message.type().encode(message).size(), bytesMax / MAX_MESSAGES) : 1;
        Waiter waiter = new Waiter(sender, epoch, op, share, host.clock().nanoTime(), task);
        waiters.add(waiter);
        count(waiter, 1);
        while (daemon ? daemonBytes > bytesMax : clientMessages > MAX_MESSAGES) {
            dropLargestOwner(daemon);
        }
    }

    /** Returns whether the messages of daemons take more than half of their limit. */
    boolean isCrowded() {
        return daemonBytes > 0 && daemonBytes > host.waitingBytesMax() / 2;
    }

    private void dropLargestOwner(boolean daemon) {
        Map<Object, Long> shares = new LinkedHashMap<>();
        for (Waiter w : waiters) {
            if (w.isOfDaemon() == daemon) {
                shares.merge(w.owner(), w.share, Long::sum);
            }
        }
        Object largest =
                Collections.max(shares.entrySet(), Map.Entry.comparingByValue()).getKey();
        dropSessions(w -> w.owner().equals(largest), "too many of its messages wait for an OSD map");
    }

    /** Handles the messages that waited for the current OSD map. A malformed one ends the session of its sender. */
    void wake() {
        int epoch = host.map().epoch();
        Set<Connection> faulty = new LinkedHashSet<>();
        for (Waiter w : remove(waiter -> waiter.epoch <= epoch)) {
            if (faulty.contains(w.sender)) {
                release(w);
                continue;
            }
            try {
                w.task.run();
            } catch (MalformedInput e) {
                faulty.add(w.sender);
                release(w);
                drop(Set.of(w.sender), String.valueOf(e.getMessage()));
            }
        }
    }

    /** Disconnects the senders whose messages wait for a map that does not come. */
    void expire() {
        long now = host.clock().nanoTime();
        dropSessions(w -> now - w.sinceNanos > TIMEOUT.toNanos(), "it has named an OSD map that does not come");
    }

    /** Drops the requests of a closed connection. */
    void closed(Connection connection) {
        remove(w -> w.op != null && w.sender == connection).forEach(MapWaitQueue::release);
    }

    /** Passes the waiting requests to {@code visitor}. */
    void visit(Consumer<ClientOp> visitor) {
        for (Waiter w : waiters) {
            if (w.op != null) {
                visitor.accept(w.op);
            }
        }
    }

    private void dropSessions(Predicate<Waiter> cause, String reason) {
        Set<Connection> senders = new LinkedHashSet<>();
        waiters.stream().filter(cause).forEach(w -> senders.add(w.sender));
        drop(senders, reason);
    }

    private void drop(Set<Connection> senders, String reason) {
        for (Connection sender : senders) {
            host.logLimit()
                    .log(
                            sender.socketAddr().host(),
                            LOG::warn,
                            () -> "dropped the waiting messages of " + sender.peerId() + ": " + reason);
            host.disconnect(sender);
        }
        remove(w -> senders.contains(w.sender)).forEach(MapWaitQueue::release);
    }

    private List<Waiter> remove(Predicate<Waiter> which) {
        List<Waiter> removed = new ArrayList<>();
        waiters.removeIf(w -> which.test(w) && removed.add(w));
        removed.forEach(w -> count(w, -1));
        return removed;
    }

    private void count(Waiter w, int sign) {
        if (w.isOfDaemon()) {
            daemonBytes += sign * w.share;
        } else {
            clientMessages += sign * w.share;
        }
    }

    private static void release(Waiter w) {
        if (w.op != null) {
            w.op.done();
        }
    }
}
