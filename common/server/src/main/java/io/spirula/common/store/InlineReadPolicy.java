package io.spirula.common.store;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the reactor reads the database itself instead of using a worker thread. That is faster if the
 * database's files are in the page cache. RocksDB cannot tell whether they are, so the disk wait of earlier reads
 * decides. After a read that has stalled the reactor noticeably, worker threads do all reads for a while.
 */
public final class InlineReadPolicy {
    /** The processor time that it takes to pass a read to another thread and its result back. */
    private static final long HAND_OVER_NANOS = 50_000;

    private static final long NOTICED_NANOS = 2_000_000;
    /** The duration from which a read must have waited for the disk, and not merely for a CPU. */
    private static final long STALL_NANOS = 20_000_000;

    /**
     * After a slow read, the reactor avoids database reads for this many times its duration, so that slow reads take at
     * most 1 % of its time.
     */
    private static final int PAUSE_FACTOR = 100;
    /** The weight of earlier reads in the moving average of disk waits; the latest read has a weight of 1. */
    private static final int MEMORY = 63;

    private final LongSupplier clock;
    private final LongSupplier diskReads;
    /** The average time that the last reads have waited for the disk, by whichever thread. */
    private long averageNanos = NOTICED_NANOS;

    private final long[] lastWaits = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
    private int waits;
    private long pauseEndsNanos;
    /** The last known value of {@link #diskReads} on the reactor. */
    private long reactorsDiskReads;

    /**
     * Creates the policy for one store's database reads.
     *
     * @param clock returns the time in nanoseconds, on any thread
     * @param diskReads returns a counter of the calling thread that changes when the thread reads from a disk
     */
    public InlineReadPolicy(LongSupplier clock, LongSupplier diskReads) {
        this.clock = clock;
        this.diskReads = diskReads;
        pauseEndsNanos = clock.getAsLong();
    }

    public boolean areAllowed() {
        return averageNanos < HAND_OVER_NANOS && clock.getAsLong() - pauseEndsNanos >= 0;
    }

    /** Runs a database read on the reactor, and measures how long it waits for the disk. */
    public <T extends @Nullable Object> T time(Supplier<T> read) {
        long start = clock.getAsLong();
        try {
            return read.get();
        } finally {
            long end = clock.getAsLong();
            long waited = end - start >= HAND_OVER_NANOS && hasReadDisk() ? end - start : 0;
            if (waited(waited) >= NOTICED_NANOS || waited >= STALL_NANOS) {
                pauseEndsNanos = end + PAUSE_FACTOR * waited;
            }
        }
    }

    /**
     * Starts timing a read on a worker thread. The result, called on the same thread, returns the nanoseconds that the
     * read has waited for the disk.
     */
    public LongSupplier startElsewhere() {
        long reads = diskReads.getAsLong();
        long start = clock.getAsLong();
        return () -> diskReads.getAsLong() == reads ? 0 : clock.getAsLong() - start;
    }

    /**
     * Records how long a database read has waited, and returns the estimated time that it waited for the disk. The
     * estimate is the minimum of the last four waits, which filters out waits for a CPU on a busy machine. Called on
     * the reactor.
     */
    public long waited(long nanos) {
        long forDisk = nanos;
        if (nanos > 0) {
            lastWaits[waits++ & (lastWaits.length - 1)] = nanos;
            for (long wait : lastWaits) {
                forDisk = Math.min(forDisk, wait);
            }
        }
        averageNanos = (averageNanos * MEMORY + Math.min(forDisk, NOTICED_NANOS)) / (MEMORY + 1);
        return forDisk;
    }

    /**
     * Returns whether the reactor's thread has read from a disk since the last call. If it has not, a slow database
     * read was waiting for a CPU rather than for the disk.
     */
    private boolean hasReadDisk() {
        long before = reactorsDiskReads;
        reactorsDiskReads = diskReads.getAsLong();
        return reactorsDiskReads != before;
    }
}
