package io.spirula.osd.watch;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Removes watches of clients that are blocklisted or have timed out. Each removal is an internal write of the PG.
 * Source: PrimaryLogPG::handle_watch_timeout.
 *
 * @param isHeld returns whether a scrub is comparing an object, which must not change meanwhile
 */
public record WatchTimeoutHandler(
        PgMembership pg,
        ObjectContextCache contexts,
        PgTasks tasks,
        PgWriteReplicator writes,
        Predicate<ObjectId> isHeld) {
    private static final Duration AGAIN = Duration.ofSeconds(1);

    /**
     * Removes a timed-out watch from its object. {@code done} runs once the removal is durable, and does not run if the
     * interval ends before.
     */
    void expire(Watch watch, Runnable done) {
        if (!watch.isOverdue()) {
            return;
        }
        if (mustWait(watch)) {
            again(watch, done);
            return;
        }
        ObjectContext context = contexts.load(watch.object());
        tasks.whenLocked(context, () -> write(context, watch, done));
    }

    private boolean mustWait(Watch watch) {
        return !pg.isActive() || pg.members().isDegraded(watch.object()) || isHeld.test(watch.object());
    }

    private void again(Watch watch, Runnable done) {
        tasks.later(AGAIN, () -> expire(watch, done));
    }

    private void write(ObjectContext context, Watch watch, Runnable done) {
        if (!watch.isOverdue()) {
            context.release();
            return;
        }
        if (mustWait(watch) || context.isDamaged()) { // until the object is repaired
            context.release();
            again(watch, done);
            return;
        }
        OpExecution execution = writes.begin(context);
        if (!context.exists() || !execution.endWatch(watch.stored())) {
            context.release();
            done.run(); // the watch has ended meanwhile
            return;
        }
        if (!execution.isApplicable()) {
            context.release();
            again(watch, done); // after the object has been repaired
            return;
        }
        writes.submit(execution, done);
    }
}
