package io.spirula.common.control;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A timer that holds at most one task. Used only on its reactor. */
public final class Alarm {
    private final Reactor reactor;
    private Reactor.@Nullable Timer timer;

    public Alarm(Reactor reactor) {
        this.reactor = reactor;
    }

    /** Runs a task after a delay, in place of the one that was set before. */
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
