package io.spirula.osd.recovery;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.pgcore.PgTasks;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Locks objects while they are pushed to backfill targets and async recovery targets, for which client writes do not
 * otherwise wait. A lock is granted after the writes in flight, and later writes wait for its release. Without it, a
 * push could be read before a write and reach the target after that write. Ceph: ObjectContext::get_recovery_read.
 */
final class BackfillLocks {
    private final ObjectContextCache contexts;
    private final PgTasks tasks;
    private final Runnable granted;
    private final TreeSet<ObjectId> awaited = new TreeSet<>();
    private final TreeMap<ObjectId, ObjectContext> held = new TreeMap<>();

    /**
     * Creates the locks of one PG.
     *
     * @param granted runs when a lock is granted that {@link #take} could not grant immediately
     */
    BackfillLocks(ObjectContextCache contexts, PgTasks tasks, Runnable granted) {
        this.contexts = contexts;
        this.tasks = tasks;
        this.granted = granted;
    }

    /** Locks an object for copying. Returns false if the lock is not granted yet. */
    boolean take(ObjectId object) {
        if (held.containsKey(object)) {
            return true;
        }
        if (awaited.contains(object)) {
            return false;
        }
        ObjectContext context = contexts.load(object);
        Runnable later = tasks.inThisInterval(() -> {
            awaited.remove(object);
            held.put(object, context);
            granted.run();
        });
        if (context.acquire(true, false, later)) {
            held.put(object, context);
            return true;
        }
        awaited.add(object);
        return false;
    }

    void release(ObjectId object) {
        ObjectContext context = held.remove(object);
        if (context != null) {
            context.release();
        }
    }

    void releaseAllBut(Predicate<ObjectId> needed) {
        for (ObjectId object : List.copyOf(held.keySet())) {
            if (!needed.test(object)) {
                release(object);
            }
        }
    }

    /** Drops all locks, because the interval has ended. */
    void reset() {
        awaited.clear();
        held.clear();
    }
}
