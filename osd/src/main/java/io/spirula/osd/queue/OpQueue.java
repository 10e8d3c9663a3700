package io.spirula.osd.queue;

import io.spirula.common.command.Json;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The OSD's op queue. While the store is not busy, work runs immediately, in the call that adds it; otherwise it waits
 * for the scheduler. The length of the queue is limited by its sources: clients by osd_client_message_cap, recovery by
 * its own limits, and all others add one item at a time. Ceph: OSD::ShardedOpWQ.
 */
public final class OpQueue {
    /** The maximum number of work items per reactor task, so that messages and completions are handled in between. */
    private static final int BATCH_SIZE = 64;

    private final Reactor reactor;
    private final StoreInFlightBytes load;
    private WorkScheduler scheduler;
    private boolean mclock;
    private boolean running;
    private boolean scheduled;
    private Reactor.@Nullable Timer timer;

    public OpQueue(Reactor reactor, StoreInFlightBytes load, ConfigDerivedValue<OpQueueSettings> settings) {
        this.reactor = reactor;
        this.load = load;
        mclock = settings.get().mclock();
        scheduler = scheduler(settings.get());
        load.whenBelowLimit(this::runSoon);
        settings.whenChanged(this::configure);
    }

    private static WorkScheduler scheduler(OpQueueSettings settings) {
        return settings.mclock() ? new DmClockScheduler(settings) : new WeightedScheduler(settings);
    }

    /**
     * Applies changed weights and mClock parameters to the scheduler. As in Ceph, a change of osd_op_queue itself takes
     * effect after a restart.
     */
    private void configure(OpQueueSettings settings) {
        scheduler.configure(settings);
        runSoon();
    }

    public void add(WorkItem work) {
        if (!mclock && !running && scheduler.size() == 0 && load.takesMore()) {
            work.run();
            return;
        }
        scheduler.add(work, reactor.clock().nanoTime());
        if (!running && load.takesMore()) {
            run();
        }
    }

    public int size() {
        return scheduler.size();
    }

    public void forEach(Consumer<WorkItem> visitor) {
        scheduler.forEach(visitor);
    }

    public Json dump() {
        return scheduler.dump();
    }

    private void runSoon() {
        if (!scheduled && scheduler.size() > 0) {
            scheduled = true;
            reactor.execute(() -> {
                scheduled = false;
                run();
            });
        }
    }

    private void run() {
        running = true;
        try {
            for (int i = 0; i < BATCH_SIZE && load.takesMore(); i++) {
                WorkItem work = scheduler.next(reactor.clock().nanoTime());
                if (work == null) {
                    waitForTime();
                    return;
                }
                work.run();
            }
        } finally {
            running = false;
        }
        if (load.takesMore()) {
            runSoon();
        }
    }

    /** Sets a timer for the time at which the scheduler's limits allow the next work item. */
    private void waitForTime() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (scheduler.size() > 0) {
            long delay = Math.max(0, scheduler.nextNanos() - reactor.clock().nanoTime());
            timer = reactor.schedule(Duration.ofNanos(delay), this::run);
        }
    }
}
