package io.spirula.osd.store.disk;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.osd.store.StoreException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that do a store's blocking disk I/O. The simulator replaces them with events, which run in an order that
 * its random seed decides. Any thread may call the methods.
 */
public interface IoWorkers {
    /** The value that a step of the {@linkplain #loop commit thread} returns to sleep until the thread is woken. */
    long IDLE = Long.MAX_VALUE;

    /**
     * A handle to the store's commit thread, with which the reactor wakes the thread when there are transactions to
     * commit.
     */
    interface CommitThreadHandle {
        /** Wakes the commit thread, so that it checks for work before its sleep has ended. */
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
     * Starts the store's commit thread, which calls {@code step} repeatedly.
     *
     * @param step does the pending commit work, and returns the longest time in nanoseconds to sleep before the next
     *     call, or {@link #IDLE}
     */
    CommitThreadHandle loop(LongSupplier step);

    /**
     * Blocks until {@code condition} holds. The writer threads and the commit thread call {@link #signal} when it may
     * have changed.
     *
     * @throws StoreException if that takes so long that the disk must have failed
     */
    void await(BooleanSupplier condition);

    void signal();

    long nanoTime();

    /** Returns the pool for the data of large reads and writes. */
    DataBufferPool buffers();

    /**
     * Returns a per-thread counter of disk reads. By comparing two values, a caller can tell whether its thread has
     * read from a disk in between.
     */
    long diskReads();

    /**
     * Returns a notifier with which a reactor waits for the page cache without a thread, or null if io_uring is not
     * available.
     */
    @Nullable
    PageCacheReadNotifier openWaits(Reactor reactor);

    /** Stops the commit thread, and waits for all read and write tasks to finish. */
    void close();
}
