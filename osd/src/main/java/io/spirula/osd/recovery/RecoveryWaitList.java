package io.spirula.osd.recovery;

import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.peering.UnfoundObjectSearch;
import io.spirula.osd.pgcore.DamagedObjects;
import io.spirula.osd.pgcore.PgMembership;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks the client operations that wait for the recovery of an object, and the objects whose copies are all damaged,
 * for which operations do not wait.
 */
final class RecoveryWaitList {
    private final PgMembership pg;
    private final DamagedObjects damaged;
    private final Consumer<ObjectId> available;
    /** The waiting operations of each object, in the order in which they began. */
    private final TreeMap<ObjectId, TreeMap<Long, Runnable>> waiting = new TreeMap<>();

    /** The missing objects of a replicated PG that a source has failed to deliver. */
    private final TreeSet<ObjectId> failedPulls = new TreeSet<>();

    /** The awaited objects whose operations have been retried since they became unfound. */
    private final TreeSet<ObjectId> retried = new TreeSet<>();

    /** The objects that this class has listed as damaged, also in earlier intervals. */
    private final TreeSet<ObjectId> listed = new TreeSet<>();

    /**
     * Creates an empty wait list for a PG.
     *
     * @param available called with each object whose operations may continue
     */
    RecoveryWaitList(PgMembership pg, DamagedObjects damaged, Consumer<ObjectId> available) {
        this.pg = pg;
        this.damaged = damaged;
        this.available = available;
    }

    /** Drops all operations that wait for recovery, because the PG's interval has ended. */
    void reset() {
        waiting.clear();
        retried.clear();
        failedPulls.clear();
    }

    /**
     * Registers an operation that waits for an object. {@code again} runs when the object may have been recovered.
     *
     * @param sequence the operation's sequence number in its PG, which orders the retries
     */
    void await(ObjectId object, long sequence, Runnable again) {
        waiting.computeIfAbsent(object, o -> new TreeMap<>()).put(sequence, again);
    }

    /**
     * Forgets an operation that its client will resend. The object stays awaited, so that its backoffs get released.
     */
    void forget(ObjectId object, long sequence) {
        TreeMap<Long, Runnable> operations = waiting.get(object);
        if (operations != null) {
            operations.remove(sequence);
        }
    }

    /** Returns whether an operation waits for the object, here or at its client. */
    boolean contains(ObjectId object) {
        return waiting.containsKey(object);
    }

    /** Continues the operations that wait for the object. They check again whether it is missing. */
    void wake(ObjectId object) {
        retried.remove(object);
        TreeMap<Long, Runnable> ready = waiting.remove(object);
        if (ready != null) {
            ready.values().forEach(Runnable::run);
        }
        available.accept(object);
    }

    /**
     * Returns whether an object is damaged beyond the pool's redundancy: too few copies or shards are intact, no OSD
     * that might have another is absent, and there is no older replica to revert to.
     */
    boolean isBadEverywhere(ObjectId object) {
        PgPeeringView members = pg.members();
        if (members.isReplicated() ? !failedPulls.contains(object) : !members.isDegraded(object)) {
            return false;
        }
        PgMissing.Item missing = members.missingAnywhere(object);
        UnfoundObjectSearch search = members.unfound();
        return missing != null
                && !search.isRecoverable(object, missing.need())
                && search.isExhausted()
                && (!members.isReplicated() || search.newestAvailable(object).equals(EVersion.ZERO));
    }

    /** Handles a pull that failed because the source has no good copy, or a push for which a shard was bad. */
    void sourceIsBad(ObjectId object) {
        if (pg.members().isReplicated()) {
            failedPulls.add(object);
        }
        failIfBadEverywhere(object);
    }

    /** Reports the objects that cannot be recovered, and stops operations from waiting for them. */
    void failBadObjects() {
        List.copyOf(waiting.keySet()).forEach(this::failIfBadEverywhere);
        pg.members().unfound().objects(DamagedObjects.MAX).forEach(this::failIfBadEverywhere);
        List.copyOf(waiting.keySet()).forEach(this::retryIfUnfound);
    }

    /**
     * Retries the operations that began to wait before an object became unfound, so that they get backoffs. They could
     * otherwise fill osd_client_message_cap, so that the OSD would not read the operator's mark_unfound_lost.
     */
    private void retryIfUnfound(ObjectId object) {
        TreeMap<Long, Runnable> operations = waiting.get(object);
        if (operations != null && pg.members().isMissing(object) && pg.isUnfound(object) && retried.add(object)) {
            waiting.put(object, new TreeMap<>());
            operations.values().forEach(Runnable::run);
        }
    }

    private void failIfBadEverywhere(ObjectId object) {
        if (!isBadEverywhere(object)) {
            return;
        }
        if (!damaged.all().contains(object) && damaged.all().size() < DamagedObjects.MAX) {
            pg.logError(
                    pg.members().isReplicated()
                            ? "missing primary copy of " + object + ", unfound"
                            : "too few intact shards of " + object + ", unfound");
            damaged.add(object);
            listed.retainAll(damaged.all());
            listed.add(object);
        }
        wake(object);
    }

    /**
     * Clears the marks of the objects that no member of a new interval misses. OSDs that were lost or removed have
     * returned with them, so no recovery will clear the marks.
     */
    void activated() {
        for (ObjectId object : List.copyOf(listed)) {
            if (pg.members().missingAnywhere(object) == null) {
                foundGood(object);
            }
        }
    }

    /** Clears an object's mark as damaged, because an OSD has received a good copy, or the object was deleted. */
    void foundGood(ObjectId object) {
        failedPulls.remove(object);
        listed.remove(object);
        damaged.remove(object);
    }
}
