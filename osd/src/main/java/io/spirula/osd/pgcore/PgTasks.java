package io.spirula.osd.pgcore;

import io.spirula.common.env.Clock;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.queue.WorkClass;
import io.spirula.osd.queue.WorkItem;
import java.time.Duration;

/** Runs a PG's deferred work on the OSD's reactor, and drops the work of intervals that have ended. */
public final class PgTasks {
    private final PgMembership pg;
    private final OsdServices osd;
    private boolean ended;

    public PgTasks(PgMembership pg, OsdServices osd) {
        this.pg = pg;
        this.osd = osd;
    }

    public Clock clock() {
        return osd.clock();
    }

    public boolean isStillIn(int interval) {
        return !ended && pg.interval() == interval;
    }

    /** Returns a task that runs {@code task} unless the interval has ended by then. */
    public Runnable inThisInterval(Runnable task) {
        int interval = pg.interval();
        return () -> {
            if (isStillIn(interval)) {
                task.run();
            }
        };
    }

    /** Runs a task in a later turn of the reactor, unless the interval has ended by then. */
    public void soon(Runnable task) {
        osd.reactor().execute(inThisInterval(task));
    }

    /** Runs a task after {@code delay}, unless the PG's interval has ended by then. */
    public void later(Duration delay, Runnable task) {
        osd.reactor().schedule(delay, inThisInterval(task));
    }

    /** Adds an internal task to the op queue. It may run before this call returns. */
    public void enqueue(WorkClass kind, long bytes, Runnable task) {
        osd.queue().add(new WorkItem.InternalWorkItem(kind, osd.whoami(), bytes, task));
    }

    /** Runs a task once it has an object's exclusive lock, unless the interval has ended by then. */
    public void whenLocked(ObjectContext object, Runnable task) {
        Runnable locked = inThisInterval(task);
        if (object.acquire(true, true, locked)) {
            locked.run();
        }
    }

    /** Marks the PG as removed from this OSD, so that its pending callbacks do nothing. */
    public void end() {
        ended = true;
    }

    public boolean hasEnded() {
        return ended;
    }
}
