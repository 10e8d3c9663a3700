package io.spirula.common.timer;

import io.spirula.common.env.Clock;
import java.time.Duration;

/**
 * Tells a frequently called task when to do work that is due only once per period. The first period begins at
 * construction.
 */
public final class PeriodicTrigger {
    private final Clock clock;
    private long lastNanos;

    public PeriodicTrigger(Clock clock) {
        this.clock = clock;
        lastNanos = clock.nanoTime();
    }

    /** Returns whether a period has passed since the last call that returned true. */
    public boolean isDue(Duration period) {
        long now = clock.nanoTime();
        if (now - lastNanos < period.toNanos()) {
            return false;
        }
        lastNanos = now;
        return true;
    }
}
