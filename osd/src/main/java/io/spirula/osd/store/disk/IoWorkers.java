package io.spirula.osd.store.disk;

import io.spirula.common.env.Reactor;
import io.spirula.osd.store.StoreException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that do a store's blocking disk I/O. In the simulator, they are events whose order the seed decides. Any
 * thread may call the methods.
 */
public interface IoWorkers {
    /** The result of a {@linkplain #loop step} that has no work until the loop is woken. */
    long IDLE = Long.MAX_VALUE;

    /** A thread that repeats a step. */
    interface CommitLoop {
        /** Schedules the next step soon, even if it is not due. */
        void wake();
    }

    /** Runs a task on a reader thread. Many tasks run concurrently, in any order. */
    void read(Runnable task);

    /**
     * Runs a task on a writer thread. A few tasks run concurrently, in any order. The task must not call
     * {@link #await}.
     */
    void write(Runnable task);

    /**
     * Starts the thread that commits.
     *
     * @param step returns the time in nanoseconds after which it has to run again at the latest, or {@link #IDLE}
     */
    CommitLoop loop(LongSupplier step);

    /**
     * Blocks until {@code condition} holds. The writer threads and the commit thread call {@link #signal} when it may
     * have changed.
     *
     * @throws StoreException if that takes so long that the disk must have failed
     */
    void await(BooleanSupplier condition);

    void signal();

    long nanoTime();

    /** Returns a counter of the calling thread that changes whenever the thread reads from a disk. */
    long diskReads();

    /**
     * Returns a notifier with which a reactor waits for the page cache without a thread, or null if io_uring is not
     * available.
     */
    @Nullable
    PageCacheNotifier openWaits(Reactor reactor);

    /** Ends the loop, and waits for all tasks. */
    void close();
}
