package io.spirula.mds.state;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Shares the reactor and the metadata pool fairly among cephx keys. The tasks of a key run in order, and immediately
 * while no other key is active. Otherwise a key yields after each time slice, and its expensive tasks are throttled to
 * an eighth of the time and 8 MB/s of the journal, with a burst allowance.
 */
public final class FairScheduler {
    private static final long SLICE_NANOS = 500_000;

    /**
     * The time slice of a cephx key while no other key is active. It is limited because beacons and the first messages
     * of other keys need the reactor, too.
     */
    private static final long LONE_SLICE_NANOS = 100_000_000;

    private static final long YIELD_NANOS = 50_000;
    private static final long CHEAP_NANOS = 250_000;
    private static final long CHEAP_BYTES = 2048;
    private static final long TIME_FACTOR = 8;
    private static final long NANOS_PER_BYTE = 125;
    private static final long BURST_NANOS = 1_000_000_000;
    private static final long ACTIVE_NANOS = 2_000_000_000;
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;

    private record Task(Runnable work, long bytes) {}

    /** The waiting tasks of a cephx key. */
    static final class Queue {
        private final Deque<Task> tasks = new ArrayDeque<>();
        private long bytes;
        private long sliceNanos;
        private long owedBytes;
        private long paidAtNanos = Long.MIN_VALUE;
        private boolean paused;

        boolean isIdle() {
            return !paused && tasks.isEmpty();
        }
    }

    private final Reactor reactor;
    private final long queueBytesMax;
    private final BooleanSupplier isJournalBehind;
    private boolean running;
    private @Nullable CephxKeyResourceUsage last;
    private long lastAtNanos = Long.MIN_VALUE;
    private long contendedUntilNanos = Long.MIN_VALUE;
    private long spentBytes;

    public FairScheduler(Reactor reactor, long queueBytesMax, BooleanSupplier isJournalBehind) {
        this.reactor = reactor;
        this.queueBytesMax = queueBytesMax;
        this.isJournalBehind = isJournalBehind;
    }

    /** Returns whether a new task of a cephx key would have to wait. */
    public boolean isPaused(CephxKeyResourceUsage account) {
        return !account.queue.isIdle();
    }

    /** Returns whether the queued tasks of a cephx key exceed the memory limit of a queue. */
    public boolean isFull(CephxKeyResourceUsage account) {
        return account.queue.bytes > queueBytesMax;
    }

    /** Returns whether the running task shares the reactor with other keys. */
    private boolean isContended() {
        return lastAtNanos < contendedUntilNanos;
    }

    /**
     * Runs a task for a cephx key now, or queues it if the key is throttled.
     *
     * @param bytes the memory that the task takes while it is queued
     */
    public void submit(CephxKeyResourceUsage account, long bytes, Runnable work) {
        Queue queue = account.queue;
        if (running) {
            work.run();
        } else if (queue.isIdle()) {
            run(account, work);
        } else {
            queue.tasks.add(new Task(work, bytes));
            queue.bytes += bytes;
        }
    }

    /** Charges the running task's cephx key for bytes written to the metadata pool, or for the equivalent in reads. */
    public void spend(long bytes) {
        spentBytes += bytes;
    }

    /**
     * Returns a callback that does the same as {@link #spend}, for costs that are known only after the running task has
     * ended. The callback charges the cephx key of the task that is running now.
     */
    public LongConsumer debtor() {
        Queue queue = running && last != null ? last.queue : new Queue();
        return bytes -> queue.owedBytes += bytes;
    }

    private void runNext(CephxKeyResourceUsage account) {
        Task task = account.queue.tasks.removeFirst();
        account.queue.bytes -= task.bytes;
        run(account, task.work);
    }

    private void run(CephxKeyResourceUsage account, Runnable work) {
        long start = reactor.clock().nanoTime();
        if (account != last) {
            last = account;
            contendedUntilNanos = lastAtNanos + ACTIVE_NANOS;
        }
        lastAtNanos = start;
        spentBytes = account.queue.owedBytes;
        account.queue.owedBytes = 0;
        running = true;
        try {
            work.run();
        } finally {
            running = false;
        }
        bill(account, start, isContended() || isJournalBehind.getAsBoolean());
    }

    private void bill(CephxKeyResourceUsage account, long startNanos, boolean isScarce) {
        Queue queue = account.queue;
        long now = reactor.clock().nanoTime();
        long price = TIME_FACTOR * Math.max(0, now - startNanos - CHEAP_NANOS)
                + NANOS_PER_BYTE * Math.max(0, spentBytes - CHEAP_BYTES);
        if (isScarce) {
            queue.paidAtNanos = Math.min(Math.max(queue.paidAtNanos, now - BURST_NANOS) + price, now + MAX_PAUSE_NANOS);
        }
        long debtNanos = isScarce ? queue.paidAtNanos - now : 0;
        queue.sliceNanos += now - startNanos;
        if (!queue.paused && (debtNanos > 0 || queue.sliceNanos > (isScarce ? SLICE_NANOS : LONE_SLICE_NANOS))) {
            queue.paused = true;
            reactor.schedule(Duration.ofNanos(Math.max(YIELD_NANOS, debtNanos)), () -> resume(account));
        }
    }

    private void resume(CephxKeyResourceUsage account) {
        Queue queue = account.queue;
        queue.paused = false;
        queue.sliceNanos = 0;
        while (!queue.paused && !queue.tasks.isEmpty()) {
            runNext(account);
        }
    }
}
