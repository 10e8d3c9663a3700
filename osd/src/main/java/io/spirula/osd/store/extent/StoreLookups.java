package io.spirula.osd.store.extent;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.TransactionBacklog;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.space.DamagedRefcountsException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds objects and collections as all submitted transactions have left them, and repeats a read that has to wait for
 * the disk or for the backlog.
 */
final class StoreLookups {
    private final StoreState state;
    private final NonBlockingDatabaseReader reads;
    private final OnodeCatalog catalog;
    private final ObjectKeyLister listings;
    private final AsyncDiskReader diskReads;
    private final TransactionSubmitter submitter;
    private final Consumer<StoreException> failed;

    /**
     * The exception that makes a read retry later, because a transaction that changes its object still waits in the
     * {@link TransactionBacklog}.
     */
    private final CacheMissException behindBacklog = new CacheMissException(List.of());

    StoreLookups(
            StoreState state,
            NonBlockingDatabaseReader reads,
            OnodeCatalog catalog,
            ObjectKeyLister listings,
            AsyncDiskReader diskReads,
            TransactionSubmitter submitter,
            Consumer<StoreException> failed) {
        this.state = state;
        this.reads = reads;
        this.catalog = catalog;
        this.listings = listings;
        this.diskReads = diskReads;
        this.submitter = submitter;
        this.failed = failed;
    }

    /** Runs reads until they meet no cache miss; see {@link ObjectStore#lookUp}. */
    <T> void lookUp(Supplier<T> reading, Consumer<? super T> done) {
        lookUp(reading, done, NonBlockingStoreAttempt.FIRST);
    }

    private <T> void lookUp(Supplier<T> reading, Consumer<? super T> done, NonBlockingStoreAttempt attempt) {
        if (state.hasFailed()) {
            return; // The reader would miss the transactions that were dropped, and take that for damage.
        }
        T result;
        boolean goesOn = false;
        NonBlockingStoreAttempt before = reads.enter(attempt);
        try {
            result = reading.get();
        } catch (CacheMissException e) {
            goesOn = true;
            if (e == behindBacklog) {
                submitter.onProgress(() -> {
                    if (!state.isClosed()) {
                        lookUp(reading, done, attempt);
                    }
                });
            } else {
                diskReads.read(e, results -> lookUp(reading, done, attempt.with(results)));
            }
            return;
        } catch (DamagedRefcountsException e) {
            failed.accept(e.toFailure());
            return;
        } finally {
            reads.enter(before);
            if (!goesOn) {
                listings.ended(attempt);
            }
        }
        done.accept(result);
    }

    /** Returns an object's onode as all submitted transactions have left it, or null if the object does not exist. */
    @Nullable
    Onode find(CollectionId collection, ObjectId object) {
        TransactionBacklog backlog = submitter.backlog;
        if (!backlog.isEmpty() && backlog.changes(collection, object)) {
            awaitBacklog();
        }
        return catalog.find(collection, object);
    }

    /**
     * Returns a collection's hash range for a listing, or null if the collection does not exist. First waits until no
     * queued transaction changes the collection.
     */
    @Nullable
    CollectionHashRange rangeToList(CollectionId collection) {
        if (catalog.ranges().contains(collection) && submitter.backlog.changes(collection)) {
            awaitBacklog();
        }
        return catalog.ranges().find(collection);
    }

    OnodeKey refOf(CollectionId collection, ObjectId object) {
        return new OnodeKey(catalog.ranges().range(collection).shard(), object);
    }

    private void awaitBacklog() {
        if (!reads.mayWait()) {
            throw behindBacklog;
        }
        submitter.finishBacklog();
    }
}
