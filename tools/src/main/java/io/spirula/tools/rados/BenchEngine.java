package io.spirula.tools.rados;

import io.spirula.common.env.Futures;
import io.spirula.librados.RadosException;
import io.spirula.tools.CommandFailed;
import java.util.DoubleSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a number of operations in progress for some time and measures them. When an operation completes, its callback
 * starts the next one, so that no other thread has to wake up.
 */
final class BenchEngine {
    /** Starts one asynchronous operation of the benchmark in a slot. There is one slot per concurrent operation. */
    interface OperationStarter {
        CompletableFuture<?> start(int operation, int slot);
    }

    /** The measurements of a benchmark so far, with times in seconds. */
    record Measurements(
            double elapsed,
            int started,
            int finished,
            double last,
            double min,
            double max,
            double sum,
            double squares) {
        double average() {
            return finished == 0 ? 0 : sum / finished;
        }

        double deviation() {
            return finished < 2 ? 0 : Math.sqrt(Math.max(0, (squares - sum * sum / finished) / (finished - 1)));
        }
    }

    private final OperationStarter work;
    private final int slots;
    private final int maxOperations;
    private final long endNanos;
    private final long startNanos = System.nanoTime();
    private int started;
    private int idle;
    private double last;
    private final DoubleSummaryStatistics latencies = new DoubleSummaryStatistics();
    private double squares;
    private @Nullable RadosException error;

    /**
     * Creates the engine and starts the benchmark's clock.
     *
     * @param maxOperations the maximum number of operations; 0 for no limit
     */
    BenchEngine(int slots, int seconds, int maxOperations, OperationStarter work) {
        this.slots = slots;
        this.maxOperations = maxOperations;
        this.work = work;
        endNanos = startNanos + seconds * 1_000_000_000L;
    }

    void start() {
        for (int slot = 0; slot < slots; slot++) {
            next(slot);
        }
    }

    private void next(int slot) {
        int operation;
        synchronized (this) {
            boolean over =
                    System.nanoTime() - endNanos >= 0 || maxOperations > 0 && started >= maxOperations || error != null;
            if (over) {
                idle++;
                notifyAll();
                return;
            }
            operation = started++;
        }
        long begun = System.nanoTime();
        Futures.whenDone(work.start(operation, slot), (value, failure) -> {
            finished((System.nanoTime() - begun) / 1e9, failure);
            next(slot);
        });
    }

    private synchronized void finished(double seconds, @Nullable Throwable failure) {
        if (failure != null) {
            error = RadosException.of(failure);
            return;
        }
        last = seconds;
        latencies.accept(seconds);
        squares += seconds * seconds;
    }

    synchronized Measurements snapshot() {
        double elapsed = (System.nanoTime() - startNanos) / 1e9;
        int finished = (int) latencies.getCount();
        double min = finished == 0 ? 0 : latencies.getMin();
        double max = finished == 0 ? 0 : latencies.getMax();
        return new Measurements(elapsed, started, finished, last, min, max, latencies.getSum(), squares);
    }

    /** Waits until the benchmark has ended or has run for {@code secondsFromStart}. Returns whether it has ended. */
    synchronized boolean awaitEnd(double secondsFromStart) {
        long until = startNanos + (long) (secondsFromStart * 1e9);
        try {
            while (idle < slots) {
                long left = until - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                wait(left / 1_000_000, (int) (left % 1_000_000));
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailed("interrupted");
        }
    }

    synchronized @Nullable RadosException error() {
        return error;
    }
}
