package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.message.S3Error;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts one user's uploads and downloads in their order, while not too many others keep the gateway busy. If all ran
 * at once, their buffers would have to be small, and an overloaded gateway would lose most of its throughput.
 *
 * <p>A transfer stops counting once its client has made it wait, or once it has run for some seconds. So neither slow
 * clients nor large objects hold up the queue. {@link RequestMemoryBudget} bounds its length. Reactor only.
 */
public final class TransferQueue {
    /** The most bytes for which one transfer counts. Larger objects need no larger buffers. */
    private static final long WEIGHT_BYTES_MAX = 4 << 20;

    private static final Duration CLIENT_WAIT_MAX = Duration.ofMillis(50);
    private static final Duration COUNTED_MAX = Duration.ofSeconds(5);
    private static final Duration QUEUED_MAX = Duration.ofSeconds(10);

    private final Reactor reactor;
    private final long limitBytes;
    private final Queue<Transfer> queued = new ArrayDeque<>(1);
    private final Set<Transfer> counted = new LinkedHashSet<>();
    private long countedBytes;
    private boolean isCheckScheduled;

    /** Creates a queue that starts no transfer while others count for {@code limitBytes} or more. */
    public TransferQueue(Reactor reactor, long limitBytes) {
        this.reactor = reactor;
        this.limitBytes = limitBytes;
    }

    public Transfer newTransfer() {
        return new Transfer();
    }

    /** The upload or the download of one request. */
    public final class Transfer {
        private final CompletableFuture<Boolean> turn = new CompletableFuture<>();
        private long weightBytes;
        /** The time at which the transfer was queued, and later the time of its start. */
        private long sinceNanos;

        private boolean waitsForClient;
        private long clientWaitSinceNanos;

        private Transfer() {}

        /**
         * Completes when the transfer may start, or fails with SlowDown after ten seconds. After a start, the caller
         * must call {@link #end}.
         */
        public CompletableFuture<Boolean> start(long lengthBytes) {
            weightBytes = Math.min(lengthBytes, WEIGHT_BYTES_MAX);
            sinceNanos = now();
            if (queued.isEmpty() && countedBytes < limitBytes) {
                count(this);
                turn.complete(true);
            } else {
                queued.add(this);
                if (!isCheckScheduled) {
                    check();
                }
            }
            return turn;
        }

        /** Records whether the next step is the client's: to send more data, or to take what has been read. */
        public void waitsForClient(boolean waits) {
            waitsForClient = waits;
            clientWaitSinceNanos = now();
        }

        /** Makes room for other transfers. May be called more than once, and without a start. */
        public void end() {
            if (counted.remove(this)) {
                countedBytes -= weightBytes;
                startQueued();
            }
        }

        private boolean hasStoppedCounting() {
            return hasPassed(COUNTED_MAX, sinceNanos)
                    || waitsForClient && hasPassed(CLIENT_WAIT_MAX, clientWaitSinceNanos);
        }
    }

    private void count(Transfer transfer) {
        transfer.sinceNanos = now();
        counted.add(transfer);
        countedBytes += transfer.weightBytes;
    }

    private void startQueued() {
        while (!queued.isEmpty() && countedBytes < limitBytes) {
            Transfer next = queued.remove();
            count(next);
            reactor.execute(() -> next.turn.complete(true));
        }
    }

    /** Applies the limits of time, and repeats that as long as transfers are queued. */
    private void check() {
        List<Transfer> stopped =
                counted.stream().filter(Transfer::hasStoppedCounting).toList();
        stopped.forEach(Transfer::end);
        while (!queued.isEmpty() && hasPassed(QUEUED_MAX, queued.element().sinceNanos)) {
            Transfer late = queued.remove();
            reactor.execute(() -> late.turn.completeExceptionally(
                    S3Error.SLOW_DOWN.exception("Too many of your uploads and downloads are in progress.")));
        }
        isCheckScheduled = !queued.isEmpty();
        if (isCheckScheduled) {
            reactor.schedule(CLIENT_WAIT_MAX.dividedBy(2), this::check);
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return now() - sinceNanos >= time.toNanos();
    }

    private long now() {
        return reactor.clock().nanoTime();
    }
}
