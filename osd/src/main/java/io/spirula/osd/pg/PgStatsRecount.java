package io.spirula.osd.pg;

import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.op.ObjectStatSumDelta;
import io.spirula.osd.op.PgObjectRange;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.recovery.AsyncReserver;
import io.spirula.osd.store.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts a PG's objects and bytes if the known numbers are estimates, as after a split. The count proceeds in small
 * steps between other work, for one PG of the OSD at a time, because a split affects many PGs together. Changes to
 * objects that have been counted already are added. Ceph leaves the count to the next scrub.
 */
final class PgStatsRecount {
    private static final int BATCH_SIZE = 64;

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final AsyncReserver<ShardPgId> reserver;
    /** The next object to count, or null while no count is running. */
    private @Nullable ObjectId next;

    /** Set while the recount is running or waits for its reservation. */
    private boolean started;

    private ObjectStatSumDelta counted = new ObjectStatSumDelta();
    /** Whether an object could not be read, so that the result would be wrong. */
    private boolean uncertain;

    /**
     * Creates the recount for one PG.
     *
     * @param reserver the OSD's reserver that lets only one PG recount at a time
     */
    PgStatsRecount(PgMembership pg, PgStorage storage, PgTasks tasks, AsyncReserver<ShardPgId> reserver) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.reserver = reserver;
    }

    /**
     * Counts the objects of a PG that has become clean, if their number is an estimate. A primary that may have stale
     * copies would count wrongly, and waits until they have been compared.
     */
    void start() {
        if (!started
                && !pg.members().mayHaveStaleCopies()
                && pg.members().info().stats().invalid().stats()) {
            started = true;
            reserver.request(pg.id(), 0, this::begin, null);
        }
    }

    private void begin() {
        counted = new ObjectStatSumDelta();
        uncertain = false;
        ObjectId begin = PgObjectRange.of(pg.id().pg(), pg.map().pgNum()).begin();
        next = begin;
        step(begin);
    }

    /** Cancels a running recount, or its reservation request. */
    void stop() {
        if (started) {
            started = false;
            next = null;
            reserver.cancel(pg.id());
        }
    }

    /** Adds an object's change to the count if the object has been counted already. */
    void changed(ObjectId object, ObjectStatSumDelta delta) {
        if (next != null && object.compareTo(next) < 0) {
            counted.add(delta);
        }
    }

    /**
     * The statistics of one batch of objects.
     *
     * @param end the first object of the next batch; null after the last batch
     */
    private record BatchStats(
            ObjectStatSumDelta counted, @Nullable ObjectId end) {}

    private void step(ObjectId from) {
        storage.lookUp(() -> count(from), batch -> {
            counted.add(batch.counted);
            next = batch.end;
            proceed();
        });
    }

    private void proceed() {
        ObjectId then = next;
        if (then == null) {
            stop();
            if (!uncertain) {
                storage.statistics().counted(counted);
            }
        } else {
            tasks.soon(() -> step(then));
        }
    }

    /** Reads the statistics of the next batch of objects. A batch never separates a head from its clones. */
    private BatchStats count(ObjectId from) {
        List<ObjectId> batch = List.of();
        ObjectId end = from;
        for (int most = BATCH_SIZE;
                end != null && (batch.isEmpty() || end.compareTo(batch.getFirst()) <= 0);
                most *= 2) {
            batch = storage.store().list(storage.collection(), from, ObjectId.MAX, most);
            end = batch.size() < most ? null : batch.getLast().withSnap(0);
        }
        ObjectStatSumDelta sum = new ObjectStatSumDelta();
        for (ObjectId object : batch) {
            if ((end == null || object.compareTo(end) < 0) && !object.name().isEmpty()) {
                count(object, sum);
            }
        }
        return new BatchStats(sum, end);
    }

    private void count(ObjectId object, ObjectStatSumDelta sum) {
        boolean isHead = object.snap() == ObjectId.HEAD;
        sum.objects++;
        sum.clones += isHead ? 0 : 1;
        try {
            ObjectInfo info =
                    ObjectInfo.read(storage.store().attribute(storage.collection(), object, ObjectInfo.ATTRIBUTE));
            if (info != null) {
                sum.omaps += info.hasFlag(ObjectInfo.FLAG_OMAP) ? 1 : 0;
                sum.whiteouts += info.hasFlag(ObjectInfo.FLAG_WHITEOUT) ? 1 : 0;
            }
            if (info != null && isHead) {
                sum.bytes += info.size();
                sum.bytes += SnapSet.read(storage.store().attribute(storage.collection(), object, SnapSet.ATTRIBUTE))
                        .ownBytes();
            }
        } catch (StoreException e) {
            uncertain = true; // the PG counts again when it is clean after the object's repair
        }
    }
}
