package io.spirula.osd.store.kv;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the reactor reads records from the database itself. If the operating system has the database's files
 * in its page cache, such a read takes less time than passing it to another thread and back. RocksDB cannot tell
 * whether it has, so the time that former reads have waited for the disk decides. After a read that other clients may
 * have noticed, other threads read for a while in any case.
 */
public final class DirectReads {
    /** The processor time that it takes to pass a read to another thread and its result back. */
    private static final long HAND_OVER_NANOS = 50_000;

    private static final long NOTICED_NANOS = 2_000_000;
    /** A wait that is too long to be one for a processor. */
    private static final long STALL_NANOS = 20_000_000;

    /** A pause is this many times as long as the read before it, so such reads take a hundredth of the time at most. */
    private static final int PAUSE_FACTOR = 100;
    /** The weight of former reads in the average; the latest read has a weight of 1. */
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
            if (waited(waited) >= NOTICED_NANOS || waited >= STALL_NANOS) {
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

    /**
     * Counts a read of the database that any thread has completed, and returns the part of its wait that is due to the
     * disk. On a busy machine, a thread also waits for a processor after the disk has answered. So the shortest of the
     * last waits counts. Called on the reactor.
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
     * Returns whether the reactor has read from a disk since the last call. A slow read that has not was interrupted by
     * other work on the processor.
     */
    private boolean hasReadDisk() {
        long before = reactorsDiskReads;
        reactorsDiskReads = diskReads.getAsLong();
        return reactorsDiskReads != before;
    }
}
