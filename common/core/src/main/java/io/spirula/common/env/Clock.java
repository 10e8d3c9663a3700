package io.spirula.common.env;

import java.time.Instant;

/** Provides the current time. */
public interface Clock {
    /** Returns the wall-clock time, for timestamps. It may jump forwards or backwards. */
    Instant now();

    /**
     * Returns the nanoseconds since an arbitrary origin, for the measurement of intervals. The value never decreases.
     */
    long nanoTime();

    /**
     * Returns the CPU time of the calling thread in nanoseconds since an arbitrary origin, to measure the cost of a
     * task. A clock that does not know it returns {@link #nanoTime}.
     */
    default long cpuNanos() {
        return nanoTime();
    }
}
