package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Reactor;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.message.S3Error;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts one user's uploads or downloads in their order, while not too many others keep the gateway busy. If all ran at
 * once, their buffers would have to be small, and an overloaded gateway would lose most of its throughput.
 *
 * <p>A transfer stops counting once it has waited for its client for a while, is stuck in the store, or has run for
 * some seconds. So neither slow clients, nor an unavailable placement group, nor large objects hold up the queue. The
 * memory for requests bounds its length. Reactor only.
 */
public final class TransferQueue {
    /** The most bytes for which one transfer counts. Larger objects need no larger buffers. */
    private static final long WEIGHT_BYTES_MAX = 4 << 20;

    private static final Duration CLIENT_WAITS_MAX = Duration.ofMillis(100);
    private static final Duration STUCK_AFTER_MIN = Duration.ofMillis(500);
    private static final Duration COUNTED_MAX = Duration.ofSeconds(5);
    /** Together with a wait for memory, this is shorter than the response timeout of the AWS SDKs. */
    private static final Duration QUEUED_MAX = Duration.ofSeconds(8);

    private static final Duration CHECK_PAUSE = Duration.ofMillis(25);

    /** The multiple of the median wait for the store after which a transfer is stuck. */
    private static final int STUCK_FACTOR = 4;

    /** The step size of the running median: each transfer moves the estimate by 1/STEPS of its value. */
    private static final int STEPS = 8;

    private final Reactor reactor;
    private final SharedBudget.Account countedBytes;
    private final Queue<Transfer> queued = new ArrayDeque<>(1);
    private final Set<Transfer> counted = new LinkedHashSet<>();
    private boolean isCheckScheduled;

    /**
     * The wait for the store after which a transfer is stuck. It follows the waits of the other transfers. With a fixed
     * time, a store that is slow because of its load would get ever more transfers.
     */
    private long stuckAfterNanos = STUCK_AFTER_MIN.toNanos();

    /** Creates a queue that starts no transfer while the running ones have used up an account. */
    public TransferQueue(Reactor reactor, SharedBudget.Account countedBytes) {
        this.reactor = reactor;
        this.countedBytes = countedBytes;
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
        /** The time at which the current wait, for the client or for the store, has begun. */
        private long waitSinceNanos;
        /** The total of the waits for the client that have ended. */
        private long clientNanos;

        private long longestStoreWaitNanos;
        private boolean isRunning;

        private Transfer() {}

        /**
         * Completes when the transfer may start, or fails with SlowDown after some seconds. After a start, the caller
         * must call {@link #end}. A further call has the result of the first.
         *
         * @param lengthBytes positive, or -1 if the length is not known
         */
        public CompletableFuture<Boolean> start(long lengthBytes) {
            if (weightBytes > 0) {
                return turn;
            }
            weightBytes = lengthBytes < 0 ? WEIGHT_BYTES_MAX : Math.min(lengthBytes, WEIGHT_BYTES_MAX);
            sinceNanos = now();
            if (queued.isEmpty() && countedBytes.fits(1)) {
                count(this);
                turn.complete(true);
            } else {
                countedBytes.record(ThrottleLedger.Effect.QUEUED);
                queued.add(this);
                if (!isCheckScheduled) {
                    check();
                }
            }
            return turn;
        }

        /** Records whether the next step is the client's: to send more data, or to take what has been read. */
        public void waitsForClient(boolean waits) {
            long now = now();
            if (waitsForClient) {
                clientNanos += now - waitSinceNanos;
            } else if (isRunning) {
                longestStoreWaitNanos = Math.max(longestStoreWaitNanos, now - waitSinceNanos);
            }
            waitsForClient = waits;
            waitSinceNanos = now;
        }

        /** Makes room for other transfers. May be called more than once, and without a start. */
        public void end() {
            if (isRunning) {
                waitsForClient(true);
                isRunning = false;
                long step =
                        Long.signum(STUCK_FACTOR * longestStoreWaitNanos - stuckAfterNanos) * stuckAfterNanos / STEPS;
                stuckAfterNanos = Math.clamp(stuckAfterNanos + step, STUCK_AFTER_MIN.toNanos(), COUNTED_MAX.toNanos());
            }
            stopCounting();
        }

        private void stopCounting() {
            if (counted.remove(this)) {
                countedBytes.add(-weightBytes);
                startQueued();
            }
        }

        private boolean hasStoppedCounting() {
            return hasPassed(COUNTED_MAX, sinceNanos)
                    || clientNanos + (waitsForClient ? now() - waitSinceNanos : 0) >= CLIENT_WAITS_MAX.toNanos()
                    || now() - waitSinceNanos >= stuckAfterNanos;
        }
    }

    private void count(Transfer transfer) {
        transfer.sinceNanos = now();
        transfer.waitSinceNanos = transfer.sinceNanos;
        transfer.isRunning = true;
        counted.add(transfer);
        countedBytes.add(transfer.weightBytes);
    }

    private void startQueued() {
        while (!queued.isEmpty() && countedBytes.fits(1)) {
            Transfer next = queued.remove();
            count(next);
            reactor.execute(() -> next.turn.complete(true));
        }
    }

    /** Applies the limits of time, and repeats that as long as transfers are queued. */
    private void check() {
        List<Transfer> stopped =
                counted.stream().filter(Transfer::hasStoppedCounting).toList();
        stopped.forEach(Transfer::stopCounting);
        while (!queued.isEmpty() && hasPassed(QUEUED_MAX, queued.element().sinceNanos)) {
            Transfer late = queued.remove();
            countedBytes.record(ThrottleLedger.Effect.REFUSED);
            reactor.execute(() -> late.turn.completeExceptionally(
                    S3Error.SLOW_DOWN.exception("Too many of your uploads and downloads are in progress.")));
        }
        isCheckScheduled = !queued.isEmpty();
        if (isCheckScheduled) {
            reactor.schedule(CHECK_PAUSE, this::check);
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return now() - sinceNanos >= time.toNanos();
    }

    private long now() {
        return reactor.clock().nanoTime();
    }
}
