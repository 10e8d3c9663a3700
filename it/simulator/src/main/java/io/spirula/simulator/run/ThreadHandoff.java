package io.spirula.simulator.run;

import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Runs tasks in their order, but after random delays, as another thread of the same process does. */
final class ThreadHandoff implements Executor {
    private final SimHost host;
    private final RandomGenerator random;
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    ThreadHandoff(SimHost host, RandomGenerator random) {
        this.host = host;
        this.random = random;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        long nanos = random.nextLong(random.nextInt(10) == 0 ? 50_000_000 : 200_000);
        host.schedule(Duration.ofNanos(nanos), () -> tasks.remove().run());
    }
}
