package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.DiskOperationTracker;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.disk.PageCacheReadNotifier;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.journal.DeferredWriteBack;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.OmapReadAhead;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads of the disk on other threads, and passes their results to the reactor. Small reads of the data device need
 * no thread where the system offers {@link PageCacheReadNotifier}. Only the reactor may call the methods.
 */
final class AsyncDiskReader {
    /** A read of an object's data whose extents have to be read first. */
    private record ReadAwaitingExtents(OnodeKey ref, long offset, long length, ObjectStore.ReadCallback done) {}

    private final StoreComponents store;
    private final IoWorkers workers;
    private final Executor reactor;
    private final OmapReadAhead listings;
    private final Runnable planned;
    private final List<ReadAwaitingExtents> unplanned = new ArrayList<>();

    /**
     * The reactor for which a {@link PageCacheReadNotifier} will be opened on the first small read; null once the
     * opening has begun.
     */
    private @Nullable Reactor withoutWaits;

    private @Nullable PageCacheReadNotifier pageWaits;
    private boolean closed;

    /**
     * Creates the store's asynchronous reader.
     *
     * @param planned runs when a read has loaded its extent map, so that transactions which {@linkplain #precedes
     *     waited for it} may proceed
     */
    AsyncDiskReader(StoreComponents store, IoWorkers workers, Reactor owner, Executor reactor, Runnable planned) {
        this.store = store;
        this.workers = workers;
        this.reactor = reactor;
        this.planned = planned;
        withoutWaits = owner;
        listings = new OmapReadAhead(this::runReader);
    }

    /** Drops the results of all reads that have not completed. */
    void close() {
        closed = true;
        unplanned.clear();
        if (pageWaits != null) {
            pageWaits.close();
        }
    }

    private void runReader(Runnable task) {
        workers.read(() -> {
            try (var _ = store.io().operations.begin()) {
                task.run();
            } catch (RuntimeException | OutOfMemoryError mistake) {
                reactor.execute(() -> {
                    throw mistake; // the reactor's handler ends the daemon
                });
            }
        });
    }

    /**
     * Handles a cache miss: performs the missing disk reads on a worker thread, and passes their results to
     * {@code then} on the reactor. If the store has failed meanwhile, the results are dropped, because a commit error
     * must be reported only to the store's failure handler.
     */
    void read(CacheMissException e, Consumer<Map<Object, @Nullable Object>> then) {
        runReader(() -> {
            Map<Object, @Nullable Object> results = NonBlockingStoreAttempt.read(e.missing);
            reactor.execute(() -> {
                if (!closed && !store.committer().isHalted()) {
                    then.accept(results);
                }
            });
        });
    }

    /**
     * Passes an omap's entries from the key {@code first} on to {@code visitor}, until it returns false. All submitted
     * changes of the omap must have been applied to the database.
     */
    void visitOmap(ColumnFamily family, Onode onode, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        PackedOmapDescriptor pages = onode.pages;
        KeyValueDatabase db = store.reads().database();
        listings.visit(
                onode.number,
                first,
                (from, pairs) -> pages.visit(store.reads().omaps(family), onode.number, from, pairs),
                (from, pairs) -> {
                    try {
                        pages.visit(
                                (start, end, entries) -> db.each(family, start, end, entries),
                                onode.number,
                                from,
                                pairs);
                    } catch (StoreException e) {
                        // The read of the page meets the error again.
                    }
                },
                visitor);
    }

    /** Invalidates what has been read ahead of an omap. Must be called when a change of that omap is submitted. */
    void omapChanges(long object) {
        listings.changes(object);
    }

    /**
     * Reads a byte range of an existing object, and passes the data to {@code done}. Implements
     * {@link ObjectStore#read}.
     */
    void read(OnodeKey ref, Onode onode, long offset, long length, ObjectStore.ReadCallback done) {
        ReadPlan plan;
        NonBlockingStoreAttempt before = store.reads().enter(NonBlockingStoreAttempt.FIRST);
        try {
            plan = store.reader().plan(onode, offset, length, done.isForClient());
        } catch (CacheMissException e) {
            ReadAwaitingExtents read = new ReadAwaitingExtents(ref, offset, length, done);
            unplanned.add(read);
            planLater(read, NonBlockingStoreAttempt.FIRST, e);
            return;
        } catch (StoreException e) {
            store.reads().enter(before);
            done.failed(e);
            return;
        } finally {
            store.reads().enter(before);
        }
        execute(plan, store.writeBack().readBegins(), done);
    }

    private void planLater(ReadAwaitingExtents read, NonBlockingStoreAttempt attempt, CacheMissException missing) {
        read(missing, results -> {
            if (unplanned.stream().anyMatch(other -> other == read)) {
                NonBlockingStoreAttempt next = attempt.with(results);
                try {
                    plan(read, next).run();
                    planned.run();
                } catch (CacheMissException e) {
                    planLater(read, next, e);
                }
            }
        });
    }

    /** Resolves the extents of a read, and returns the task that reads the data. */
    private Runnable plan(ReadAwaitingExtents read, @Nullable NonBlockingStoreAttempt attempt) {
        Runnable rest;
        NonBlockingStoreAttempt before = store.reads().enter(attempt);
        try {
            Onode onode = Objects.requireNonNull(store.catalog().find(read.ref));
            ReadPlan plan = store.reader().plan(onode, read.offset, read.length, read.done.isForClient());
            long seen = store.writeBack().readBegins();
            rest = () -> execute(plan, seen, read.done);
        } catch (StoreException e) {
            rest = () -> read.done.failed(e);
        } finally {
            store.reads().enter(before);
        }
        unplanned.removeIf(other -> other == read);
        return rest;
    }

    /**
     * Returns whether a transaction must wait, because it may change an object for which an earlier read is still
     * loading the extent map.
     */
    boolean precedes(Transaction transaction) {
        for (ReadAwaitingExtents read : unplanned) {
            for (Transaction.Op op : transaction.ops()) {
                if (!(op instanceof Transaction.Change(CollectionId _, ObjectChange change))
                        || read.ref.object().equals(change.object())
                        || read.ref.object().equals(change.changed())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Resolves the extents of all waiting reads, blocking on the disk if necessary, and schedules the data reads. */
    void planAll() {
        for (ReadAwaitingExtents read : List.copyOf(unplanned)) {
            Runnable rest = plan(read, null);
            reactor.execute(() -> {
                if (!closed) {
                    rest.run();
                }
            });
        }
    }

    /**
     * Reads the data that a {@link ReadPlan} describes: immediately if it is in memory, and otherwise asynchronously.
     *
     * @param seen the result of {@link DeferredWriteBack#readBegins} at the time when the plan was made
     */
    private void execute(ReadPlan plan, long seen, ObjectStore.ReadCallback done) {
        Bytes data;
        try {
            data = plan.executeIfCached(store.io());
        } catch (StoreException e) {
            finish(seen, () -> done.failed(e));
            return;
        }
        if (data != null) {
            finish(seen, () -> done.done(data));
            return;
        }
        if (!plan.usesCache() || !awaitPage(plan, seen, done)) {
            readElsewhere(plan, seen, done);
        }
    }

    /**
     * Serves a small read without a worker thread: has the kernel load the data into the page cache, and then reads it
     * on the reactor. Returns false if that is not possible.
     */
    private boolean awaitPage(ReadPlan plan, long seen, ObjectStore.ReadCallback done) {
        if (pageWaits == null) {
            openPageWaits();
            return false;
        }
        DiskOperationTracker.Operation operation = store.io().operations.begin();
        boolean waits = store.io().file.awaitCached(pageWaits, plan.lastPosition(), () -> {
            operation.close();
            Bytes data = StoreException.unlessFailed(() -> plan.executeIfCached(store.io()))
                    .orElse(null);
            if (data == null) {
                readElsewhere(plan, seen, done);
            } else {
                finish(seen, () -> done.done(data));
            }
        });
        if (!waits) {
            operation.close();
        }
        return waits;
    }

    private void openPageWaits() {
        Reactor owner = withoutWaits;
        withoutWaits = null;
        if (owner != null) {
            runReader(() -> {
                PageCacheReadNotifier opened = workers.openWaits(owner);
                reactor.execute(() -> {
                    pageWaits = opened;
                    if (closed) {
                        close();
                    }
                });
            });
        }
    }

    private void readElsewhere(ReadPlan plan, long seen, ObjectStore.ReadCallback done) {
        boolean mayLend = done.mayLend();
        runReader(() -> {
            try {
                Bytes lent = mayLend ? plan.lend(store.io()) : null;
                Bytes data = lent != null ? lent : plan.execute(store.io());
                reactor.execute(() -> finish(seen, () -> done.done(data)));
            } catch (StoreException e) {
                reactor.execute(() -> finish(seen, () -> done.failed(e)));
            }
        });
    }

    private void finish(long seen, Runnable tell) {
        if (!closed) {
            store.writeBack().readEnded(seen);
            tell.run();
        }
    }
}
