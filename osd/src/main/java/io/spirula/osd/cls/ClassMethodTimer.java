package io.spirula.osd.cls;

import io.spirula.common.env.Clock;
import java.time.Duration;

/**
 * Enforces the time limit of class methods. The clock also advances while the process stands still, as in a garbage
 * collection, and a correct method must not fail for that. So the time between two checks counts as a quarter of the
 * limit at most.
 */
public final class ClassMethodTimer {
    private final Clock clock;
    private final long longestStepNanos;
    private long leftNanos;
    private long checkedNanos;

    public ClassMethodTimer(Clock clock, Duration limit) {
        this.clock = clock;
        leftNanos = limit.toNanos();
        longestStepNanos = leftNanos / 4;
        checkedNanos = clock.nanoTime();
    }

    /** Counts the time since the last call, and returns whether the limit is exceeded. */
    public boolean checkExpired() {
        long now = clock.nanoTime();
        leftNanos -= Math.min(now - checkedNanos, longestStepNanos);
        checkedNanos = now;
        return leftNanos < 0;
    }
}
