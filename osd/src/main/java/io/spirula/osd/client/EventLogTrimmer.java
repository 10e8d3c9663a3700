package io.spirula.osd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trims a PG's part of the pool's change feed ({@link ObjectEventLog}). Deletes the oldest event objects while the PG
 * has more events than the pool is configured to retain. The key of the last trimmed event goes into the omap header of
 * the next object, so that readers can detect the gap.
 */
final class EventLogTrimmer {
    /** The xattr that holds the number of events in an object of the event log. */
    static final Bytes COUNT = Bytes.of("_events");

    private static final Logger LOG = LoggerFactory.getLogger(EventLogTrimmer.class);

    /**
     * The number of PG log versions that a client write consumes: one for the write, and one for recording it in the
     * {@link ObjectEventLog}.
     */
    private static final int VERSIONS_PER_WRITE = 2;

    private static final int PAGE = 1000;
    private static final int OBJECTS_PER_STEP = 16;

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgClientOpQueue.PgComponents parts;
    private @Nullable EventCount counted;

    EventLogTrimmer(PgMembership pg, PgStorage storage, PgTasks tasks, PgClientOpQueue.PgComponents parts) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.parts = parts;
    }

    /**
     * The partial result of counting the events in the PG's event log.
     *
     * @param events the number of events in the event objects after {@code oldest}, up to and including {@code last}
     */
    private record EventCount(ObjectId oldest, ObjectId last, long events) {}

    /** The event log object to delete, its successor, and the key of the last event that is deleted. */
    private record TrimCandidate(ObjectId first, ObjectId second, Bytes lastKey) {}

    /**
     * One step of trimming the event log: the object to delete (null if the step only counted events), and the event
     * count afterwards.
     */
    private record TrimStep(@Nullable TrimCandidate removal, EventCount count) {}

    /**
     * Discards the cached event count, because counted objects may have been deleted. The next trim counts from the
     * start.
     */
    void forgetCount() {
        counted = null;
    }

    /**
     * Deletes the oldest objects of the PG's {@link ObjectEventLog} until it holds no more events than the pool is
     * configured to retain. An object that is in use remains until the next call.
     *
     * @param newest an object of the event log; the objects before it receive no more events
     */
    void trim(ObjectId newest) {
        storage.store().lookUp(() -> find(newest), found -> found.ifPresent(step -> take(step, newest)));
    }

    private void take(TrimStep step, ObjectId newest) {
        if (pg.isActive() && (step.removal == null || remove(step.removal))) {
            counted = step.count;
            tasks.soon(() -> trim(newest));
        }
    }

    private Optional<TrimStep> find(ObjectId newest) {
        try {
            return nextStep(newest);
        } catch (StoreException | MalformedInput e) {
            LOG.warn("{}: old events can't be removed: {}", pg, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the next trim step: deleting the oldest object of the event log if the others hold enough events, or else
     * counting further. Returns empty if there is nothing to do.
     */
    private Optional<TrimStep> nextStep(ObjectId newest) {
        List<ObjectId> objects =
                storage.store().list(storage.collection(), WriteEventObjectNames.begin(newest), newest, 2);
        long kept = parts.hooks().get().events();
        if (kept == 0 || objects.size() < 2 || mostEventsSince(objects.get(1)) < kept) {
            return Optional.empty();
        }
        ObjectId first = objects.get(0);
        ObjectId second = objects.get(1);
        EventCount count = counted != null && counted.oldest.equals(first) ? counted : new EventCount(first, first, 0);
        if (count.events < kept) {
            EventCount further = countOn(count, newest);
            return further.equals(count) ? Optional.empty() : Optional.of(new TrimStep(null, further));
        }
        EventCount rest = new EventCount(second, count.last, count.events - eventsIn(second));
        return Optional.of(new TrimStep(new TrimCandidate(first, second, lastKey(first)), rest));
    }

    /**
     * Returns an upper bound for the number of events that the PG has logged since the first event in {@code object}.
     * The bound is computed from PG log versions, without I/O. Failed writes and watches also consume versions, so the
     * true number may be lower.
     */
    private long mostEventsSince(ObjectId object) {
        return (pg.lastUpdate().version() - WriteEventObjectNames.first(object).version()) / VERSIONS_PER_WRITE;
    }

    private EventCount countOn(EventCount from, ObjectId newest) {
        if (from.last.compareTo(newest) >= 0) {
            return from; // a later trim has counted further
        }
        EventCount count = from;
        for (ObjectId object : storage.store().list(storage.collection(), from.last, newest, OBJECTS_PER_STEP)) {
            if (!object.equals(from.last)) {
                count = new EventCount(from.oldest, object, count.events + eventsIn(object));
            }
        }
        return count;
    }

    private int eventsIn(ObjectId object) {
        Bytes count = storage.store().attribute(storage.collection(), object, COUNT);
        return count == null ? 0 : new Decoder(count).i32();
    }

    private Bytes lastKey(ObjectId object) {
        Bytes last = Bytes.EMPTY;
        SortedMap<Bytes, Bytes> page = storage.store().omap(storage.collection(), object, null, PAGE);
        while (!page.isEmpty()) {
            last = page.lastKey();
            page = storage.store().omap(storage.collection(), object, last, PAGE);
        }
        return last;
    }

    private boolean remove(TrimCandidate oldest) {
        if (!isFree(oldest.first) || !isFree(oldest.second)) {
            return false;
        }
        ObjectContext first = storage.contexts().load(oldest.first);
        ObjectContext second = storage.contexts().load(oldest.second);
        if (!first.isWritable() || !second.isWritable() || !first.exists() || !second.exists()) {
            return false;
        }
        first.acquire(false, true, () -> {});
        second.acquire(false, true, () -> {});
        OpExecution removal = parts.writes().begin(first);
        removal.remove();
        OpExecution note = parts.writes().begin(second);
        note.setOmapHeader(oldest.lastKey);
        EVersion version = pg.nextVersion();
        List<LogEntryWithChanges> steps =
                new ArrayList<>(removal.seal(version, pg.lastUserVersion(), SnapContext.EMPTY));
        steps.addAll(note.seal(
                new EVersion(version.epoch(), version.version() + 1), pg.lastUserVersion(), SnapContext.EMPTY));
        storage.statistics().count(first.id(), removal.stats());
        storage.statistics().count(second.id(), note.stats());
        parts.writes().write(steps, () -> {
            first.release();
            second.release();
        });
        return true;
    }

    private boolean isFree(ObjectId object) {
        return !pg.members().isDegraded(object) && !parts.scrubs().holds(object) && storage.isChangeable(object);
    }
}
