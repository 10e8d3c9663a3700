package io.spirula.osd.snaptrim;

import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.pg.PgScrubAndSnapTrimStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.backend.ShardReader;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectSnapTrim;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.queue.WorkClass;
import io.spirula.osd.recovery.PrimaryCopyVerifier;
import io.spirula.osd.scrub.ScrubDriver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Deletes the data of a placement group's removed snapshots, one snapshot after the other, a few objects at a time. It
 * works on the primary while the PG is clean. The monitors learn which snapshots are done, and forget a snapshot when
 * all PGs of the pool have reported it. Ceph: PrimaryLogPG::SnapTrimmer.
 */
public final class SnapTrimmer {
    private static final Duration AGAIN = Duration.ofMillis(200);
    /** The maximum number of snapshots without clones that are checked in one reactor task. */
    private static final int SNAPSHOT_BATCH_SIZE = 64;

    private enum Phase {
        IDLE,
        /** The PG waits for one of the OSD's snap trim reservations. */
        WAITING,
        TRIMMING,
        /**
         * Each remaining snapshot has an object whose snap set is damaged on all OSDs. The next OSD map triggers a
         * retry.
         */
        FAILED
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final OsdServices osd;
    private final SnapTrimReserver trims;
    private final PgWriteReplicator writes;
    private final ScrubDriver scrubs;
    private final PrimaryCopyVerifier verifier;
    /** The removed snapshots of which the PG has no data any more. */
    private IntervalSet purged = IntervalSet.EMPTY;

    /** The removed snapshots of which some data could not be deleted. */
    private IntervalSet failed = IntervalSet.EMPTY;

    private Phase phase = Phase.IDLE;
    /** Whether the current pass over a snapshot's objects has skipped one, so that another pass is needed. */
    private boolean incomplete;
    /** Whether the current pass over a snapshot's objects has found one whose snap set is damaged on all OSDs. */
    private boolean foundDamage;

    private long begunNanos;
    private long trimmedObjects;
    private Duration lastDuration = Duration.ZERO;

    public SnapTrimmer(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            OsdServices osd,
            SnapTrimReserver trims,
            PgWriteReplicator writes,
            ScrubDriver scrubs,
            PrimaryCopyVerifier verifier) {
        this.verifier = verifier;
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.osd = osd;
        this.trims = trims;
        this.writes = writes;
        this.scrubs = scrubs;
    }

    /**
     * Stops trimming because the PG's interval has ended. The next interval starts again with all removed snapshots;
     * trimmed ones take little time.
     */
    public void reset() {
        stop(Phase.IDLE);
        purged = IntervalSet.EMPTY;
        failed = IntervalSet.EMPTY;
    }

    private void stop(Phase next) {
        if (phase == Phase.TRIMMING) {
            lastDuration = Duration.ofNanos(tasks.clock().nanoTime() - begunNanos);
        }
        if (phase == Phase.WAITING || phase == Phase.TRIMMING) {
            trims.release(pg.id());
        }
        phase = next;
    }

    private IntervalSet removed() {
        return osd.map().removedSnapsQueue().getOrDefault(pg.id().pg().pool(), IntervalSet.EMPTY);
    }

    /** Handles a new OSD map: retries the snapshots whose trimming failed, and starts trimming newly removed ones. */
    public void mapAdvanced() {
        if (phase == Phase.FAILED) {
            phase = Phase.IDLE;
            failed = IntervalSet.EMPTY;
        }
        proceed();
    }

    /** Requests a snap trim reservation if there are snapshots to trim and the PG is active and clean. */
    public void proceed() {
        if (phase == Phase.IDLE && !removed().minus(purged).isEmpty() && mayTrim()) {
            phase = Phase.WAITING;
            trims.request(pg.id(), this::begin);
        }
    }

    private boolean mayTrim() {
        return pg.isActive()
                && pg.isPrimary()
                && (pg.stateBits() & PgState.CLEAN) != 0
                && !osd.map().has(OsdMapFlag.NOSNAPTRIM);
    }

    private void begin() {
        phase = Phase.TRIMMING;
        begunNanos = tasks.clock().nanoTime();
        trimmedObjects = 0;
        listener.stateChanged();
        verifier.whenConfirmed(ObjectId.MAX, this::next); // a stale head lacks its newest clones
    }

    /**
     * The result of searching the removed snapshots for clones.
     *
     * @param empty the snapshots that have no clones in this PG
     * @param snapshot the next snapshot that may have clones, or 0 if none was found
     */
    private record SnapSearchResult(IntervalSet empty, long snapshot) {}

    /** Continues with the oldest snapshot that may still have data. */
    private void next() {
        IntervalSet left = removed().minus(purged).minus(failed);
        if (left.isEmpty() || !mayTrim()) {
            stop(left.isEmpty() && !failed.isEmpty() ? Phase.FAILED : Phase.IDLE);
            listener.stateChanged();
            return;
        }
        storage.lookUp(() -> search(left), this::searched);
    }

    private void searched(SnapSearchResult found) {
        purged = purged.plus(found.empty);
        incomplete = false;
        foundDamage = false;
        if (found.snapshot == 0) {
            later(Duration.ZERO, this::next);
        } else {
            trim(found.snapshot, ObjectId.MIN);
        }
    }

    private SnapSearchResult search(IntervalSet left) {
        IntervalSet empty = IntervalSet.EMPTY;
        int looks = 0;
        for (Map.Entry<Long, Long> range : left.ranges().entrySet()) {
            for (long id = range.getKey(); id < range.getKey() + range.getValue(); id++) {
                if (pg.members().mayHaveStaleCopies()
                        || !find(id, ObjectId.MIN, 1).isEmpty()) {
                    return new SnapSearchResult(empty, id);
                }
                empty = empty.plus(id, 1);
                if (++looks == SNAPSHOT_BATCH_SIZE) {
                    return new SnapSearchResult(empty, 0);
                }
            }
        }
        return new SnapSearchResult(empty, 0);
    }

    private List<ObjectId> find(long snapshot, ObjectId from, int most) {
        return storage.store().withSnapshot(storage.collection(), snapshot, from, most);
    }

    private void trim(long snapshot, ObjectId from) {
        int most = trims.settings().maxObjects();
        ShardReader shards = writes.backend().shards();
        storage.lookUp(() -> find(snapshot, from, most), heads -> {
            if (heads.isEmpty() && !incomplete && shards != null && pg.members().mayHaveStaleCopies()) {
                trimListedByOthers(shards, snapshot, ObjectId.MIN);
            } else {
                found(snapshot, heads, next -> trim(snapshot, next));
            }
        });
    }

    /**
     * Trims the objects that only other members list for a snapshot. A stale shard on this OSD lacks the newest clones
     * in its snap set; loading such an object starts its recovery.
     */
    private void trimListedByOthers(ShardReader shards, long snapshot, ObjectId from) {
        shards.findCloneOnOthers(
                snapshot,
                from,
                head -> found(snapshot, head.stream().toList(), next -> trimListedByOthers(shards, snapshot, next)));
    }

    /** @param proceed continues the pass over the snapshot's objects from the given object on */
    private void found(long snapshot, List<ObjectId> heads, Consumer<ObjectId> proceed) {
        if (phase != Phase.TRIMMING) {
            return;
        }
        if (heads.isEmpty() || !mayTrim()) {
            if (heads.isEmpty() && !incomplete) {
                purged = foundDamage ? purged : purged.plus(snapshot, 1);
                failed = foundDamage ? failed.plus(snapshot, 1) : failed;
                listener.stateChanged();
            }
            later(incomplete ? AGAIN : Duration.ZERO, this::next);
            return;
        }
        int[] left = {heads.size()};
        for (ObjectId head : heads) {
            enqueue(() -> trim(head, snapshot, () -> {
                if (--left[0] == 0) {
                    later(
                            trims.settings().pause(),
                            () -> proceed.accept(heads.getLast().withSnap(ObjectId.SNAPDIR)));
                }
            }));
        }
    }

    private void later(Duration pause, Runnable task) {
        Runnable now = tasks.inThisInterval(() -> {
            if (phase == Phase.TRIMMING) {
                task.run();
            }
        });
        if (pause.isZero()) {
            osd.reactor().execute(now);
        } else {
            osd.reactor().schedule(pause, now);
        }
    }

    private void enqueue(Runnable task) {
        tasks.enqueue(WorkClass.BACKGROUND_BEST_EFFORT, trims.settings().cost(), tasks.inThisInterval(task));
    }

    /**
     * Trims a snapshot from one object. Calls {@code done} when that is committed, or when the object is skipped for a
     * later pass.
     */
    private void trim(ObjectId id, long snapshot, Runnable done) {
        ObjectContext head = storage.contexts().load(id);
        tasks.whenLocked(head, () -> {
            ObjectSnapTrim removal = new ObjectSnapTrim(head);
            ObjectId clone = removal.clone(snapshot);
            if (mustWait(head) || clone == null) {
                head.release();
                done.run();
                return;
            }
            ObjectContext itsClone = storage.contexts().load(clone);
            tasks.whenLocked(itsClone, () -> trim(removal, head, itsClone, snapshot, done));
        });
    }

    /**
     * Returns whether an object cannot be trimmed now, because it is degraded, being scrubbed or damaged. It is retried
     * later.
     */
    private boolean mustWait(ObjectContext object) {
        boolean wait = !mayTrim() || pg.members().isDegraded(object.id()) || scrubs.holds(object.id());
        if (!wait && (object.isDamaged() || !storage.isChangeable(object.id()))) {
            if (!scrubs.repair().repairLocalCopy(object.id())) {
                osd.clusterLog().error(pg.id().pg() + " can't trim " + object.id() + ": its snap set is damaged");
                foundDamage = true;
                return true;
            }
            wait = true;
        }
        incomplete |= wait;
        return wait;
    }

    private void trim(ObjectSnapTrim removal, ObjectContext head, ObjectContext clone, long snapshot, Runnable done) {
        Runnable finished = () -> {
            clone.release();
            head.release();
            done.run();
        };
        if (mustWait(head) || mustWait(clone)) {
            finished.run();
            return;
        }
        List<LogEntryWithChanges> steps = removal.seal(
                clone,
                snapshot,
                storage.environment().snapshots(),
                pg.nextVersion(),
                tasks.clock().now());
        storage.statistics().count(head.id(), removal.stats());
        trimmedObjects++;
        writes.write(steps, finished);
    }

    /**
     * Returns the PG's statistics with the snaptrim state bits, the trim queue length and the purged snaps filled in.
     */
    public PgStats decorate(PgStats stats) {
        IntervalSet removed = removed();
        long state = stats.state()
                | switch (removed.isEmpty() ? Phase.IDLE : phase) {
                    case IDLE -> 0;
                    case WAITING -> PgState.SNAPTRIM_WAIT;
                    case TRIMMING -> PgState.SNAPTRIM;
                    case FAILED -> PgState.SNAPTRIM_ERROR;
                };
        IntervalSet done = purged.intersect(removed);
        return stats.with(b -> {
            b.state = state;
            b.snapTrimQueueLength = (int) removed.minus(done).size();
            b.purgedSnaps = removed.isEmpty() ? b.purgedSnaps : done;
            b.activity =
                    b.activity.withTrimmed(new PgScrubAndSnapTrimStats.ObjectsProcessed(trimmedObjects, lastDuration));
        });
    }
}
