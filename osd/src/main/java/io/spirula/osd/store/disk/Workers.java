package io.spirula.osd.store.disk;

import io.spirula.common.env.Reactor;
import io.spirula.osd.store.StoreException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which a store waits for its disks. In the simulator, they are events that a seed puts in an order. Any
 * thread may call the methods.
 */
public interface Workers {
    /** The result of a {@linkplain #loop step} that has no work until the loop is woken. */
    long IDLE = Long.MAX_VALUE;

    /** A thread that repeats a step. */
    interface Loop {
        /** Schedules the next step soon, even if it is not due. */
        void wake();
    }

    /** Runs a task that reads. Many run at a time, in any order. */
    void read(Runnable task);

    /** Runs a task that writes, and that never calls {@link #await}. A few run at a time, in any order. */
    void write(Runnable task);

    /**
     * Starts the thread that commits.
     *
     * @param step returns the time in nanoseconds after which it has to run again at the latest, or {@link #IDLE}
     */
    Loop loop(LongSupplier step);

    /**
     * Waits until a condition holds that writes or the loop bring about. These call {@link #signal} then.
     *
     * @throws StoreException if that takes so long that the disk must have failed
     */
    void await(BooleanSupplier condition);

    void signal();

    long nanoTime();

    /** Returns a counter of the calling thread that changes whenever the thread reads from a disk. */
    long diskReads();

    /** Returns the means for a reactor to wait for the page cache without a thread, or null if there are none. */
    @Nullable
    PageWaits openWaits(Reactor reactor);

    /** Ends the loop, and waits for all tasks. */
    void close();
}
