package io.spirula.osd.recovery;

import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.peering.PgPeeringView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The backfill of one target. Compares the primary's objects with the target's in object order, pushes those that
 * differ, and removes those that only the target has. Ceph: PrimaryLogPG::recover_backfill.
 *
 * <p>Objects up to {@code position} are already equal or being pushed, and the target receives client writes to them.
 * The target receives no writes to later objects, so its listing of them stays valid. The primary's own listing is read
 * again after each write.
 */
final class Backfill {
    /** The number of objects after which a target persists its position. */
    private static final int OBJECTS_BETWEEN_NOTES = 64;

    private final PgShard target;
    private final PgPeeringView members;
    private final RecoveryPlan.PlanDependencies env;
    private final NonBlockingMetadataRead listRead = new NonBlockingMetadataRead();
    private final NonBlockingMetadataRead versionRead = new NonBlockingMetadataRead();

    private ObjectId position;
    private ObjectId reportedPosition;
    private int sinceReported;
    /** The backfill target's objects after {@code position} and up to {@code scannedTo}, with their versions. */
    private final TreeMap<ObjectId, EVersion> theirs = new TreeMap<>();

    private ObjectId scannedTo;
    private boolean scanning;
    private List<ObjectId> mine = List.of();
    private int nextMine;
    private boolean hasMoreLocal;
    private EVersion listedAt = EVersion.MAX;
    /** The objects whose pushes are in flight, each with the backfill position before it. */
    private final TreeMap<ObjectId, ObjectId> inFlight = new TreeMap<>();

    Backfill(PgShard target, PgInfo theirs, PgPeeringView members, RecoveryPlan.PlanDependencies env) {
        this.target = target;
        this.members = members;
        this.env = env;
        position = theirs.lastBackfill();
        reportedPosition = position;
        scannedTo = position;
        members.countBackfilled(target, 0);
    }

    /** Handles the target's list of objects, from the requested position up to {@code end}. */
    void scanned(SortedMap<ObjectId, EVersion> objects, ObjectId end) {
        if (!scanning) {
            return;
        }
        scanning = false;
        scannedTo = end;
        listedAt = EVersion.MAX; // there are more objects to compare now
        theirs.clear();
        objects.forEach((object, version) -> {
            if (object.compareTo(position) > 0) {
                theirs.put(object, version);
            }
        });
    }

    boolean isInFlight(ObjectId object) {
        return inFlight.containsKey(object);
    }

    /** Records that the backfill target has committed a pushed object. */
    void arrived(ObjectId object) {
        if (inFlight.remove(object) != null) {
            members.setBackfillInFlight(target, object, false);
            sinceReported++;
            members.countBackfilled(target, 1);
        }
    }

    /**
     * Advances the backfill. Adds the objects to push to {@code pushes}, up to a size of {@code limit}, and scans,
     * removals and progress messages to {@code steps}.
     */
    void next(int limit, List<ObjectId> pushes, List<RecoveryStep> steps) {
        TreeMap<ObjectId, EVersion> surplus = new TreeMap<>();
        while (pushes.size() < limit && !position.max() && listOurs()) {
            ObjectId ours = nextMine < mine.size() ? mine.get(nextMine) : null;
            ObjectId other = theirs.isEmpty() ? null : theirs.firstKey();
            if (ours == null && other == null) {
                if (scannedTo.max()) {
                    position = ObjectId.MAX;
                } else {
                    scan(steps);
                    break;
                }
            } else if (ours == null || other != null && other.compareTo(ours) < 0) {
                surplus.put(theirs.firstKey(), theirs.pollFirstEntry().getValue());
                position = other == null ? position : other;
            } else {
                EVersion had = ours.equals(other) ? theirs.firstEntry().getValue() : null;
                EVersion have = had == null
                        ? EVersion.ZERO
                        : versionRead.get(() -> BackfillInterval.of(env.store(), members.collection(), ours));
                if (have == null) {
                    break;
                }
                boolean same = !have.equals(EVersion.ZERO) && have.equals(had);
                if (!same && !env.mayCopy().test(ours)) {
                    break; // the target gets no writes to it before it gets the object
                }
                nextMine++;
                if (had != null) {
                    theirs.pollFirstEntry();
                }
                if (same) {
                    sinceReported++;
                    members.countBackfilled(target, 1);
                } else {
                    inFlight.put(ours, position);
                    members.setBackfillInFlight(target, ours, true);
                    pushes.add(ours);
                }
                position = ours;
            }
        }
        members.backfilledOnPeer(target, position);
        if (!surplus.isEmpty()) {
            sinceReported += surplus.size();
            steps.add(new RecoveryStep.Remove(target, surplus));
        }
        sendProgress(steps);
    }

    /**
     * Reads metadata for backfill without blocking the reactor. After a cache miss, the result is discarded because a
     * write may have outdated it meanwhile, and the read is repeated from the now warm cache. Damaged blocks are never
     * cached, so the third attempt blocks instead of retrying forever.
     */
    private final class NonBlockingMetadataRead {
        private int misses;

        /**
         * Returns the result of {@code reads} if the store has the data cached. Otherwise returns null, and resumes the
         * backfill once the data is loaded.
         */
        <T> @Nullable T get(Supplier<T> reads) {
            if (misses >= 2) {
                misses = 0;
                return reads.get();
            }
            List<T> found = new ArrayList<>(1);
            boolean[] isLate = {false};
            env.store().lookUp(reads, value -> {
                if (isLate[0]) {
                    misses++;
                    env.proceed().run();
                } else {
                    misses = 0;
                    found.add(value);
                }
            });
            isLate[0] = true;
            return found.isEmpty() ? null : found.getFirst();
        }
    }

    private void scan(List<RecoveryStep> steps) {
        if (!scanning) {
            scanning = true;
            steps.add(new RecoveryStep.Scan(target, position));
        }
    }

    /**
     * Refreshes the listing of the primary's next objects to backfill. Returns false if the listing first has to be
     * read from the disk; backfill resumes after that read.
     */
    private boolean listOurs() {
        EVersion now = members.info().lastUpdate();
        if (listedAt.equals(now) && (nextMine < mine.size() || !hasMoreLocal)) {
            return true;
        }
        int least = env.settings().get().scanMin();
        List<ObjectId> some = position.compareTo(scannedTo) < 0
                ? listRead.get(() -> env.store().list(members.collection(), position, scannedTo, least + 1))
                : List.of();
        if (some == null) {
            return false;
        }
        listedAt = now;
        hasMoreLocal = some.size() > least;
        mine = some.stream()
                .filter(o -> o.compareTo(position) > 0 && !o.name().isEmpty())
                .toList();
        nextMine = 0;
        return true;
    }

    /**
     * Adds a step that sends the target its new last_backfill, after a batch of objects and at the end of the backfill.
     */
    private void sendProgress(List<RecoveryStep> steps) {
        ObjectId reached = inFlight.isEmpty() ? position : inFlight.firstEntry().getValue();
        if (!reached.equals(reportedPosition) && (reached.max() || sinceReported >= OBJECTS_BETWEEN_NOTES)) {
            reportedPosition = reached;
            sinceReported = 0;
            steps.add(new RecoveryStep.Progress(target, reached));
        }
    }
}
