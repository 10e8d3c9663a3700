package io.spirula.osd.recovery;

import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgContext;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The objects for which clients' operations wait until they are recovered, and the objects for which no operation
 * waits, because all of their copies are damaged.
 */
final class AwaitedObjects {
    private final PgContext pg;
    private final Consumer<ObjectId> available;
    /** The waiting operations of each object, in the order in which they began. */
    private final TreeMap<ObjectId, TreeMap<Long, Runnable>> waiting = new TreeMap<>();

    private final TreeSet<ObjectId> badEverywhere = new TreeSet<>();

    /** @param available receives each object whose operations may continue */
    AwaitedObjects(PgContext pg, Consumer<ObjectId> available) {
        this.pg = pg;
        this.available = available;
    }

    /** Drops all operations, because the interval has ended. */
    void reset() {
        waiting.clear();
        badEverywhere.clear();
    }

    /**
     * Registers an operation that waits for an object. {@code again} runs when the object may have been recovered.
     *
     * @param place the operation's place in the order in which the group's operations began
     */
    void await(ObjectId object, long place, Runnable again) {
        waiting.computeIfAbsent(object, o -> new TreeMap<>()).put(place, again);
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
     * Handles a source that has no good copy of an object. The object counts as damaged everywhere if no other source
     * and no older version is left, and no member is absent. Then the waiting operations continue.
     */
    void sourceIsBad(ObjectId object, EVersion need) {
        if (pg.members().isWhole()
                && !pg.members().unfound().isRecoverable(object, need)
                && pg.members().unfound().newestAvailable(object).equals(EVersion.ZERO)
                && badEverywhere.add(object)) {
            pg.logError("missing primary copy of " + object + ", unfound");
            wake(object);
        }
    }

    /** Notes that this OSD has received a good copy of the object. */
    void foundGood(ObjectId object) {
        badEverywhere.remove(object);
    }
}
