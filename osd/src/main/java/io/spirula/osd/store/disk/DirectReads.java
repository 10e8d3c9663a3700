package io.spirula.osd.store.disk;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the reactor reads small blocks and records from the database itself. If the operating system has the
 * database's files in its page cache, such a read takes less time than passing it to another thread and back. RocksDB
 * cannot tell whether it has, so the time that former reads have waited for the disk decides. After a read that other
 * clients may have noticed, other threads read for a while in any case.
 */
public final class DirectReads {
    /** The processor time that it takes to pass a read to another thread and its result back. */
    private static final long HAND_OVER_NANOS = 50_000;

    private static final long NOTICED_NANOS = 2_000_000;
    /** A pause is this many times as long as the read before it, so such reads take a hundredth of the time at most. */
    private static final int PAUSE_FACTOR = 100;
    /** The weight of former reads in the average; the latest read has a weight of 1. */
    private static final int MEMORY = 63;

    private final LongSupplier clock;
    private final LongSupplier diskReads;
    /** The average time that the last reads have waited for the disk, by whichever thread. */
    private long averageNanos = NOTICED_NANOS;

    private long pauseEndsNanos;
    /** The last known value of {@link #diskReads} on the reactor. */
    private long reactorsDiskReads;

    /**
     * @param clock returns the time in nanoseconds, on any thread
     * @param diskReads returns a counter of the calling thread that changes when the thread reads from a disk
     */
    public DirectReads(LongSupplier clock, LongSupplier diskReads) {
        this.clock = clock;
        this.diskReads = diskReads;
        pauseEndsNanos = clock.getAsLong();
    }

    public boolean areAllowed() {
        return averageNanos < HAND_OVER_NANOS && clock.getAsLong() - pauseEndsNanos >= 0;
    }

    /** Runs a read on the reactor and takes its time. */
    public <T extends @Nullable Object> T time(Supplier<T> read) {
        long start = clock.getAsLong();
        try {
            return read.get();
        } finally {
            long end = clock.getAsLong();
            long waited = end - start >= HAND_OVER_NANOS && hasReadDisk() ? end - start : 0;
            if (waited < NOTICED_NANOS) {
                waited(waited);
            } else {
                pauseEndsNanos = end + PAUSE_FACTOR * waited;
            }
        }
    }

    /**
     * Starts to take the time of a read on another thread. The result, called on the same thread, returns the time in
     * nanoseconds that the read has waited for the disk.
     */
    public LongSupplier startElsewhere() {
        long reads = diskReads.getAsLong();
        long start = clock.getAsLong();
        return () -> diskReads.getAsLong() == reads ? 0 : clock.getAsLong() - start;
    }

    /** Counts a read of the database that any thread has completed. Called on the reactor. */
    public void waited(long nanos) {
        averageNanos = (averageNanos * MEMORY + Math.min(nanos, NOTICED_NANOS)) / (MEMORY + 1);
    }

    /**
     * Returns whether the reactor has read from a disk since the last call. A slow read that has not was interrupted by
     * other work on the processor.
     */
    private boolean hasReadDisk() {
        long before = reactorsDiskReads;
        reactorsDiskReads = diskReads.getAsLong();
        return reactorsDiskReads != before;
    }
}
