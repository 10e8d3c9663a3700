package io.spirula.osd.recovery;

import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.queue.WorkClass;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a primary that {@linkplain PgPeeringView#mayHaveStaleCopies may have stale copies} from using them. An object
 * in doubt passes a {@link PrimaryCopyCheck} when it is loaded, which can cost a round trip. To end the doubt, the
 * primary compares the versions of all its objects with those of other members in the background, one PG of the OSD at
 * a time.
 *
 * <p>The comparison blocks no request. An object that differs stays in doubt until it is used, so that a scrub reports
 * it as in Ceph. Only if many objects differ are they checked, and so repaired, in the background.
 */
public final class PrimaryCopyVerifier {
    /** The number of differing objects that are remembered. As many disputed ones end the background comparison. */
    private static final int SUSPECTS_MAX = 256;

    /** The cost of comparing one page, for the op queue. */
    private static final long PAGE_BYTES = 1024L * PeerVersionQueries.PAGE_OBJECTS;

    private record Waiter(ObjectId end, Runnable task) {}

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final HedgedReadPolicy hedging;
    private final AsyncReserver<ShardPgId> reserver;
    private final PeerVersionQueries queries;

    /** The first object that has not been compared in this interval. */
    private ObjectId next = ObjectId.MIN;

    /** The compared objects that differ, and have not been checked since. */
    private final TreeSet<ObjectId> suspects = new TreeSet<>();

    /** The objects whose last check has found them {@linkplain ObjectContext#isDisputed disputed}. */
    private final TreeSet<ObjectId> disputed = new TreeSet<>();

    /** The objects that were written while the current page is compared, or null between pages. */
    private @Nullable Set<ObjectId> writtenMeanwhile;

    private final List<Waiter> waiters = new ArrayList<>(0);
    private boolean requested;
    private boolean granted;
    private boolean busy;

    PrimaryCopyVerifier(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            HedgedReadPolicy hedging,
            AsyncReserver<ShardPgId> reserver) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.hedging = hedging;
        this.reserver = reserver;
        queries = new PeerVersionQueries(pg, storage);
    }

    /** Starts the background comparison, because the PG has become active. */
    public void start() {
        if (pg.members().mayHaveStaleCopies() && witnesses().isEmpty()) {
            finish();
        } else if (pg.members().mayHaveStaleCopies()) {
            requested = true;
            reserver.request(pg.id(), 0, this::reserved, null);
        }
    }

    private void reserved() {
        granted = requested;
        proceed();
    }

    /** Forgets the comparison and its waiters, because the interval has ended. */
    void reset() {
        release();
        queries.reset();
        next = ObjectId.MIN;
        suspects.clear();
        disputed.clear();
        writtenMeanwhile = null;
        waiters.clear();
        busy = false;
    }

    /** Gives up the reservation for the background comparison. */
    public void release() {
        if (requested) {
            requested = false;
            granted = false;
            reserver.cancel(pg.id());
        }
    }

    void received(OsdPgScan message) {
        queries.received(message);
    }

    /**
     * Checks the metadata of an object that the primary has just read from its store, while the object is locked. Marks
     * the object as missing if the metadata is stale, and then runs {@code done}, unless the interval has ended.
     */
    public void checkLoaded(ObjectContext loaded, Runnable done) {
        ObjectId object = loaded.id();
        if (!pg.members().mayHaveStaleCopies()
                || loaded.isDamaged()
                || pg.members().isMissing(object)
                || !isInDoubt(object)) {
            done.run();
            return;
        }
        new PrimaryCopyCheck(pg, storage, tasks, listener, hedging, queries, loaded, () -> {
                    if (loaded.isDisputed()) {
                        disputed.add(object);
                    } else {
                        confirmed(object);
                    }
                    done.run();
                })
                .start();
    }

    /**
     * Returns whether neither another member nor the log can show that this OSD's copy of an object is current.
     *
     * @param object null for all objects of the PG
     */
    public boolean isUnprovable(@Nullable ObjectId object) {
        return pg.members().mayHaveStaleCopies()
                && witnesses().isEmpty()
                && (object == null
                        || !pg.log().tail().equals(EVersion.ZERO) && pg.log().latest(object) == null);
    }

    private boolean isInDoubt(ObjectId object) {
        return object.compareTo(next) >= 0
                || suspects.contains(object)
                || disputed.contains(object)
                || pg.log().latest(object) != null; // the check costs nothing then
    }

    private void confirmed(ObjectId object) {
        boolean wasDisputed = disputed.remove(object);
        if (suspects.remove(object) || wasDisputed) {
            tasks.soon(this::proceed);
        }
    }

    /** Notes that an object has been recovered here, or is being written after its check. Its versions then differ. */
    public void written(ObjectId object) {
        if (writtenMeanwhile != null) {
            writtenMeanwhile.add(object);
        }
    }

    /**
     * Returns the first object that may be stale or absent on this OSD without being in its missing set. Without other
     * members, nothing could show that, and the result is the largest object id.
     */
    public ObjectId firstUnconfirmed() {
        if (!pg.members().mayHaveStaleCopies() || witnesses().isEmpty()) {
            return ObjectId.MAX;
        }
        return suspects.isEmpty() ? next : suspects.first();
    }

    /**
     * Compares and checks the objects before {@code end} without delay, and then runs a task, unless the interval has
     * ended.
     */
    public void whenConfirmed(ObjectId end, Runnable task) {
        if (end.compareTo(firstUnconfirmed()) <= 0) {
            task.run();
        } else {
            waiters.add(new Waiter(end, task));
            proceed();
        }
    }

    /** Returns the complete members to compare with: as many as confirm a version, or else all. */
    private List<PgShard> witnesses() {
        return pg.members().others().stream()
                .filter(member -> !pg.members().backfillTargets().contains(member))
                .limit(PrimaryCopyCheck.witnessesNeeded(pg))
                .toList();
    }

    private void proceed() {
        ObjectId reached = firstUnconfirmed();
        List<Waiter> ready =
                waiters.stream().filter(one -> one.end.compareTo(reached) <= 0).toList();
        waiters.removeAll(ready);
        ready.forEach(one -> tasks.soon(one.task));
        if (busy || !pg.members().mayHaveStaleCopies()) {
            return;
        }
        if (!waiters.isEmpty()) {
            busy = true;
            tasks.soon(suspects.isEmpty() ? this::comparePage : checking(suspects.first()));
        } else if (next.max() || disputed.size() >= SUSPECTS_MAX) {
            release();
            if (next.max() && suspects.isEmpty() && disputed.isEmpty()) {
                finish();
            }
        } else if (granted) {
            busy = true;
            Runnable step = suspects.size() >= SUSPECTS_MAX ? checking(suspects.first()) : this::comparePage;
            tasks.enqueue(WorkClass.BACKGROUND_BEST_EFFORT, PAGE_BYTES, tasks.inThisInterval(step));
        }
    }

    /** Ends the doubt for later intervals, too, unless a member that was needed for the comparison is absent. */
    private void finish() {
        boolean hasAll =
                pg.members().isFullSize() && pg.members().backfillTargets().isEmpty();
        if (hasAll || witnesses().size() == PrimaryCopyCheck.witnessesNeeded(pg)) {
            listener.copiesCompared();
        }
    }

    /** Returns a task that checks an object by loading it. */
    private Runnable checking(ObjectId suspect) {
        return () -> {
            ObjectContext context = storage.contexts().load(suspect);
            tasks.whenLocked(context, () -> {
                suspects.remove(suspect);
                busy = false;
                context.release();
                proceed();
            });
        };
    }

    private void comparePage() {
        Set<ObjectId> written = new HashSet<>();
        writtenMeanwhile = written;
        ObjectId begin = next;
        List<PgShard> witnesses = witnesses();
        Map<PgShard, BackfillInterval> pages = new TreeMap<>();
        BiConsumer<PgShard, BackfillInterval> listed = (member, page) -> {
            pages.put(member, page);
            if (pages.size() > witnesses.size()) {
                compare(pages, written);
            }
        };
        witnesses.forEach(member -> queries.page(member, begin, page -> listed.accept(member, page)));
        storage.lookUp(
                () -> BackfillInterval.scan(
                        storage.store(), storage.collection(), begin, PeerVersionQueries.PAGE_OBJECTS),
                page -> listed.accept(pg.self(), page));
    }

    /** Compares the range that all pages cover. */
    private void compare(Map<PgShard, BackfillInterval> pages, Set<ObjectId> written) {
        ObjectId end = Collections.min(
                pages.values().stream().map(BackfillInterval::end).toList());
        TreeSet<ObjectId> objects = new TreeSet<>();
        pages.forEach((member, page) -> {
            objects.addAll(page.objects().headMap(end).keySet());
            objects.addAll(
                    pg.members().missingAt(member).items().subMap(next, end).keySet());
        });
        for (ObjectId object : objects) {
            boolean isTemporary = object.pool() != pg.id().pg().pool();
            if (!isTemporary && !written.contains(object) && differs(object, pages)) {
                suspects.add(object);
            }
        }
        next = end;
        writtenMeanwhile = null;
        busy = false;
        proceed();
    }

    private boolean differs(ObjectId object, Map<PgShard, BackfillInterval> pages) {
        if (pg.members().isMissing(object)) {
            return false;
        }
        EVersion own = Objects.requireNonNull(pages.get(pg.self())).objects().get(object);
        PgLogEntry latest = pg.log().latest(object);
        if (latest != null) {
            return !Objects.equals(own, latest.isDelete() ? null : latest.version());
        }
        return pages.entrySet().stream()
                .anyMatch(page -> pg.members().missingAt(page.getKey()).contains(object)
                        || !Objects.equals(own, page.getValue().objects().get(object)));
    }
}
