package io.spirula.common.timer;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A timer that holds at most one task. Used only on its reactor. */
public final class SingleTaskTimer {
    private final Reactor reactor;
    private Reactor.@Nullable Timer timer;

    public SingleTaskTimer(Reactor reactor) {
        this.reactor = reactor;
    }

    /** Schedules a task to run after a delay, and cancels the previously scheduled task. */
    public void set(Duration delay, Runnable task) {
        cancel();
        timer = reactor.schedule(delay, task);
    }

    /** Returns whether a task has been set and not cancelled. It may have run already. */
    public boolean isSet() {
        return timer != null;
    }

    public void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
