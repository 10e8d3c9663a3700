package io.spirula.mds.daemon;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import java.time.Duration;

/** A reactor whose tasks and timers do not run any more once the daemon has ended. */
final class StoppableReactor implements Reactor {
    private final Reactor reactor;
    private boolean ended;

    StoppableReactor(Reactor reactor) {
        this.reactor = reactor;
    }

    void end() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public void execute(Runnable task) {
        reactor.execute(guarded(task));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return reactor.schedule(delay, guarded(task));
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            if (!ended) {
                task.run();
            }
        };
    }

    @Override
    public Clock clock() {
        return reactor.clock();
    }

    @Override
    public boolean isCurrent() {
        return reactor.isCurrent();
    }
}
