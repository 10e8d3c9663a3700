package io.spirula.common.env;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A single-threaded executor with timers. The state that belongs to a reactor is accessed only by the reactor's tasks,
 * which run one at a time, so it needs no lock. In production this is a Netty event loop; in the simulator it is the
 * queue of events. {@link #execute} may be called from any thread and runs tasks in the order of the calls.
 */
public interface Reactor extends Executor {
    /**
     * Runs {@code task} on this reactor after {@code delay}, unless the timer is cancelled before. May be called from
     * any thread.
     */
    Timer schedule(Duration delay, Runnable task);

    Clock clock();

    /**
     * Returns whether the calling thread is the one that runs this reactor's tasks. Such a caller must not wait for a
     * task of this reactor.
     */
    boolean isCurrent();

    /** A task that has been scheduled for a later time. */
    interface Timer {
        /** Cancels the task. If this method is called on the reactor, the task will not run after it returns. */
        void cancel();
    }
}
