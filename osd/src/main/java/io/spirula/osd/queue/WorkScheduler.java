package io.spirula.osd.queue;

import io.spirula.common.command.Json;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of the op queue: holds the waiting work items and picks the next one. Reads no clock: the caller passes
 * a monotonic time in nanoseconds.
 */
interface WorkScheduler {
    void add(WorkItem work, long nowNanos);

    /** Removes and returns the next work item, or null if there is none or the limits allow none yet. */
    @Nullable
    WorkItem next(long nowNanos);

    /**
     * Returns the time in nanoseconds at which the limits allow the next work item. Called only if there is waiting
     * work and {@link #next} returned null.
     */
    long nextNanos();

    int size();

    /** Applies changed weights and mClock parameters to the work that is dequeued from now on. */
    void configure(OpQueueSettings settings);

    void forEach(Consumer<WorkItem> visitor);

    /** Returns the state for dump_op_pq_state. */
    Json dump();
}
