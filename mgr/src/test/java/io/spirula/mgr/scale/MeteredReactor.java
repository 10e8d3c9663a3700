package io.spirula.mgr.scale;

import com.sun.management.ThreadMXBean;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.env.Reactor;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** The reactor of one daemon in simulated time. Measures its tasks, so that the work of the stubs does not count. */
final class MeteredReactor implements Reactor {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The resources that a daemon has used. A turn is one task, and its length is its CPU time. */
    static final class Cost {
        long cpuNanos;
        long longestTurnNanos;
        long allocatedBytes;
        long sentBytes;
        long receivedBytes;
        long storedBytes;
        long mostSentInATurn;
    }

    private final ManualReactor time;
    private final Clock clock;
    Cost cost = new Cost();

    MeteredReactor(ManualReactor time) {
        this.time = time;
        clock = time.clock();
    }

    /** Returns the cost since the last call. */
    Cost take() {
        Cost taken = cost;
        cost = new Cost();
        return taken;
    }

    private void measure(Runnable task) {
        long sent = cost.sentBytes;
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        long start = THREADS.getCurrentThreadCpuTime();
        task.run();
        long nanos = THREADS.getCurrentThreadCpuTime() - start;
        cost.cpuNanos += nanos;
        cost.longestTurnNanos = Math.max(cost.longestTurnNanos, nanos);
        cost.allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - allocated;
        cost.mostSentInATurn = Math.max(cost.mostSentInATurn, cost.sentBytes - sent);
    }

    @Override
    public void execute(Runnable task) {
        time.execute(() -> measure(task));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return time.schedule(delay, () -> measure(task));
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public boolean isCurrent() {
        return true;
    }
}
