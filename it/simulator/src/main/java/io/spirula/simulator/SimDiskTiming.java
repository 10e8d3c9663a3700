package io.spirula.simulator;

import io.spirula.osd.device.DiskActivity;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.random.RandomGenerator;

/**
 * Determines when a simulated host's reads complete and its writes become durable: writes in order, with delays that
 * are mostly short and sometimes long, like a disk's.
 */
public final class SimDiskTiming {
    private static final long LEAST_NANOS = 100_000;
    private static final long MOST_NANOS = 3_000_000;
    private static final long STALL_NANOS = Duration.ofMillis(80).toNanos();
    private static final int WRITES_A_STALL = 50;
    /** One lookup out of this many has to read from the disk. */
    private static final int COLD = 16;

    /** An I/O operation that is blocked while the disk hangs. */
    private record HungOperation(long sinceNanos, Runnable done) {}

    private final SimHost host;
    private final RandomGenerator random;
    private long lastNanos;
    private int slowness = 1;
    private long mostWaitNanos;
    private boolean hangs;
    private long completed;
    private final ArrayDeque<HungOperation> hanging = new ArrayDeque<>();

    SimDiskTiming(SimHost host, RandomGenerator random) {
        this.host = host;
        this.random = random;
    }

    /** Sets the factor by which all operations are slower than usual. */
    public void slowness(int times) {
        slowness = times;
    }

    /**
     * Sets the longest time for which an I/O operation may occasionally block the process, as if the disk's queue were
     * full.
     */
    public void maxSubmitStall(Duration most) {
        mostWaitNanos = most.toNanos();
    }

    /** Makes the disk hang: no I/O completes until {@link #answerAgain} is called. */
    public void hang() {
        hangs = true;
    }

    public void answerAgain() {
        hangs = false;
        completed += hanging.size();
        hanging.forEach(operation -> host.execute(operation.done));
        hanging.clear();
    }

    /** Returns for how long the oldest operation has been hanging, or zero if there is none. */
    Duration oldestOperationAge() {
        HungOperation oldest = hanging.peek();
        return oldest == null ? Duration.ZERO : Duration.ofNanos(host.nanoTime() - oldest.sinceNanos);
    }

    /** Runs the completion callback of an I/O operation now, or defers it while the disk hangs. */
    void end(Runnable done) {
        if (hangs) {
            hanging.add(new HungOperation(host.nanoTime(), done));
        } else {
            completed++;
            done.run();
        }
    }

    /** Returns what the kernel would count, if all operations were writes. */
    DiskActivity activity() {
        return new DiskActivity(0, completed);
    }

    /** Starts a write, and runs {@code durable} once it is durable. If the host crashes before, that never happens. */
    void write(Runnable durable) {
        long now = host.simulation().nowNanos();
        lastNanos = Math.max(lastNanos, now + delay().toNanos());
        host.simulation().after(lastNanos - now, host, () -> end(durable));
    }

    /** Draws the latency of one I/O operation. May also stall the host's process. */
    Duration delay() {
        long took = random.nextInt(WRITES_A_STALL) == 0
                ? random.nextLong(MOST_NANOS, STALL_NANOS)
                : random.nextLong(LEAST_NANOS, MOST_NANOS);
        if (mostWaitNanos > 0 && random.nextInt(WRITES_A_STALL) == 0) {
            host.stall(Duration.ofNanos(random.nextLong(mostWaitNanos)));
        }
        return Duration.ofNanos(took * slowness);
    }

    /**
     * Runs {@code done} when a read completes: at once if the data is cached, otherwise later, and not in the order of
     * the calls.
     */
    void read(Runnable done) {
        if (random.nextBoolean()) {
            done.run();
        } else {
            host.simulation().after(random.nextLong(LEAST_NANOS, MOST_NANOS) * slowness, host, () -> end(done));
        }
    }

    /** Draws whether a lookup misses the cache and must read from the disk. */
    boolean isCold() {
        return random.nextInt(COLD) == 0;
    }

    /**
     * Drops all pending I/O because the host has crashed. Returns how many of the {@code uncommitted} writes survive
     * the crash, chosen at random between none and all.
     */
    int crash(int uncommitted) {
        hanging.clear();
        return random.nextInt(uncommitted + 1);
    }
}
