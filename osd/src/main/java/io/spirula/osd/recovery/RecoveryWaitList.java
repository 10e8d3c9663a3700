package io.spirula.osd.recovery;

import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgContext;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks the client operations that wait for the recovery of an object, and the objects whose copies are all damaged,
 * for which operations do not wait.
 */
final class RecoveryWaitList {
    private final PgContext pg;
    private final Consumer<ObjectId> available;
    /** The waiting operations of each object, in the order in which they began. */
    private final TreeMap<ObjectId, TreeMap<Long, Runnable>> waiting = new TreeMap<>();

    private final TreeSet<ObjectId> badEverywhere = new TreeSet<>();

    /**
     * Creates an empty wait list for a PG.
     *
     * @param available called with each object whose operations may continue
     */
    RecoveryWaitList(PgContext pg, Consumer<ObjectId> available) {
        this.pg = pg;
        this.available = available;
    }

    /** Drops all operations that wait for recovery, because the PG's interval has ended. */
    void reset() {
        waiting.clear();
        badEverywhere.clear();
    }

    /**
     * Registers an operation that waits for an object. {@code again} runs when the object may have been recovered.
     *
     * @param sequence the operation's sequence number in its PG, which orders the retries
     */
    void await(ObjectId object, long sequence, Runnable again) {
        waiting.computeIfAbsent(object, o -> new TreeMap<>()).put(sequence, again);
    }

    /** Returns whether an operation waits for the object. */
    boolean contains(ObjectId object) {
        return waiting.containsKey(object);
    }

    /** Continues the operations that wait for the object. They check again whether it is missing. */
    void wake(ObjectId object) {
        TreeMap<Long, Runnable> ready = waiting.remove(object);
        if (ready != null) {
            ready.values().forEach(Runnable::run);
        }
        available.accept(object);
    }

    boolean isBadEverywhere(ObjectId object) {
        return badEverywhere.contains(object);
    }

    /**
     * Handles a pull that failed because the source has no good copy. If the acting set has its full size and no OSD
     * has any usable version, marks the object as damaged on all OSDs and stops operations from waiting for it.
     */
    void sourceIsBad(ObjectId object, EVersion need) {
        if (pg.members().isFullSize()
                && !pg.members().unfound().isRecoverable(object, need)
                && pg.members().unfound().newestAvailable(object).equals(EVersion.ZERO)
                && badEverywhere.add(object)) {
            pg.logError("missing primary copy of " + object + ", unfound");
            wake(object);
        }
    }

    /** Clears an object's mark as damaged everywhere, because this OSD has received a good copy. */
    void foundGood(ObjectId object) {
        badEverywhere.remove(object);
    }
}
