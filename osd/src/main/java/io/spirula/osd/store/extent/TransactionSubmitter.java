package io.spirula.osd.store.extent;

import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.TransactionBacklog;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.journal.DataDeviceChanges;
import io.spirula.osd.store.journal.DeferredWriteBack;
import io.spirula.osd.store.journal.JournalCommitter.ApplyUrgency;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.space.DamagedRefcountsException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies the transactions of an {@link ExtentStore} without blocking the reactor. A transaction waits in the
 * {@link TransactionBacklog} if it needs data from the disk, or if earlier transactions still hold the memory or disk
 * space that it needs.
 */
final class TransactionSubmitter {
    /** The maximum number of bytes of direct writes in flight. */
    private static final long MAX_LARGE_BYTES = 64L << 20;

    /** The number of data bytes from which a transaction is throttled by {@link #MAX_LARGE_BYTES}. */
    private static final int LARGE_BYTES = 32 << 10;

    private final StoreComponents store;
    private final AsyncDiskReader reads;
    private final ObjectKeyLister listings;
    private final SpaceUsageTracker capacity;
    private final CompactionScheduler compactions;
    private final Executor reactor;
    private final Consumer<StoreException> failed;

    /** The database write batch, which is reused for each transaction. */
    private final KeyValueBatch batch = new KeyValueBatch(64 << 10);

    final TransactionBacklog backlog = new TransactionBacklog(this::apply);
    LongFunction<CompressionPolicy> compression = _ -> CompressionPolicy.NONE;

    /** Whether the backlog is being applied with reads that wait for the disk. */
    private boolean finishing;

    private boolean ended;

    TransactionSubmitter(
            StoreComponents store,
            AsyncDiskReader reads,
            ObjectKeyLister listings,
            SpaceUsageTracker capacity,
            CompactionScheduler compactions,
            Executor reactor,
            Consumer<StoreException> failed) {
        this.store = store;
        this.reads = reads;
        this.listings = listings;
        this.capacity = capacity;
        this.compactions = compactions;
        this.reactor = reactor;
        this.failed = failed;
    }

    /** Stops applying transactions, after a failure of the store. */
    void end() {
        ended = true;
    }

    /**
     * Stops applying transactions and reports the failure. No transaction may follow a failed one, not even while a
     * closing store drains its backlog.
     */
    private void fail(StoreException why) {
        end();
        failed.accept(why);
    }

    void submit(Transaction transaction, Runnable committed) {
        store.catalog().ranges().check(transaction);
        if (transaction.changesCollections()) { // These are applied before this method returns.
            finishBacklog();
            apply(transaction, committed, null, false);
            return;
        }
        if (!backlog.precedes(transaction) && mayProceed(transaction)) {
            try {
                if (apply(transaction, committed, NonBlockingStoreAttempt.FIRST, false)) {
                    return;
                }
            } catch (CacheMissException e) {
                // Nothing has changed. The backlog applies the transaction once its data is in memory.
            }
        }
        if (transaction.staged() instanceof StagedData staged) {
            staged.hold();
        }
        backlog.add(transaction, committed);
    }

    /**
     * Returns whether backpressure allows a transaction to be applied now. Transactions without data are exempt from
     * the limits on buffered data and free space, because peering and deletions depend on them.
     */
    private boolean mayProceed(Transaction transaction) {
        DeferredWriteBack writeBack = store.writeBack();
        if (store.committer().isOverfull() && writeBack.isBehind() || reads.precedes(transaction)) {
            return false;
        }
        long bytes = transaction.dataBytes();
        return bytes == 0
                || !writeBack.isFull()
                        && (bytes < LARGE_BYTES || writeBack.largeBytes() < MAX_LARGE_BYTES)
                        && !capacity.delays(bytes);
    }

    /**
     * Runs {@code reader} once, after transactions of the backlog have been applied. During {@link #finishBacklog}, it
     * is posted to the reactor instead of being called directly.
     */
    void onProgress(Runnable reader) {
        backlog.onProgress(() -> {
            if (finishing) {
                reactor.execute(reader);
            } else {
                reader.run();
            }
        });
    }

    /** Applies the transactions of the backlog that no longer have to wait. */
    void resume() {
        if (!backlog.isEmpty()) {
            backlog.resume();
        }
    }

    /** Applies a transaction of the backlog. Returns false if it still has to wait. */
    private boolean apply(TransactionBacklog.QueuedTransaction one) {
        if (ended || !finishing && (one.reading || !mayProceed(one.transaction))) {
            return false;
        }
        try {
            if (!apply(one.transaction, one.committed, finishing ? null : one.attempt, true)) {
                return false;
            }
        } catch (CacheMissException e) {
            one.reading = true;
            reads.read(e, results -> {
                one.attempt = one.attempt.with(results);
                one.reading = false;
                resume();
            });
            return false;
        } catch (StoreException e) {
            fail(e);
        }
        one.transaction.staged().close();
        return true;
    }

    /** Applies all transactions of the backlog. Waits for the disk where one needs it. */
    void finishBacklog() {
        reads.planAll();
        finishing = true;
        try {
            resume();
        } finally {
            finishing = false;
        }
    }

    /**
     * Builds a transaction's batch and submits it. Returns false if it has to wait for freed blocks. Nothing has
     * changed if it returns false or throws.
     *
     * @param attempt null for a transaction that waits for the disk
     * @param skipsDamaged whether to leave out changes of objects with damaged onodes, instead of throwing
     * @throws CacheMissException on a cache miss within an attempt
     * @throws StoreException of kind DAMAGED if the transaction needs damaged metadata
     */
    private boolean apply(
            Transaction transaction,
            Runnable committed,
            @Nullable NonBlockingStoreAttempt attempt,
            boolean skipsDamaged) {
        TransactionBatchBuilder writer = new TransactionBatchBuilder(store, compression, batch, transaction);
        if (skipsDamaged) {
            writer.skipDamaged();
        }
        TransactionBatchBuilder.BuildResult built;
        NonBlockingStoreAttempt before = store.reads().enter(attempt);
        try {
            if (attempt != NonBlockingStoreAttempt.FIRST) {
                writer.findRecords();
            }
            built = writer.build();
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.DAMAGED) {
                throw e; // nothing has changed, and the store can still serve other objects
            }
            boolean mayGetBlocks = store.writeBack().hasUnsettled() || capacity.isDiscarding();
            if (e.kind() == StoreException.Kind.NO_SPACE && attempt != null && mayGetBlocks) {
                return false;
            }
            fail(e);
            return true;
        } catch (DamagedRefcountsException e) {
            fail(e.toFailure());
            return true;
        } finally {
            store.reads().enter(before);
        }
        ApplyUrgency soon = built.changesClientsOmap() ? ApplyUrgency.SOON : ApplyUrgency.LATER;
        submit(built, committed, transaction.changesCollections() ? ApplyUrgency.FIRST : soon);
        return true;
    }

    /**
     * Builds and submits an internal change of the store, such as the deletion of removed objects. Any error other than
     * a cache miss fails the store.
     *
     * @throws CacheMissException without any effect, on a cache miss in a {@link NonBlockingStoreAttempt}
     */
    void submitOwn(
            Function<TransactionBatchBuilder, TransactionBatchBuilder.BuildResult> build,
            Runnable done,
            ApplyUrgency visible) {
        try {
            if (!ended) {
                submit(
                        build.apply(new TransactionBatchBuilder(store, compression, batch, new Transaction())),
                        done,
                        visible);
            }
        } catch (StoreException e) {
            fail(e);
        } catch (DamagedRefcountsException e) {
            fail(e.toFailure());
        }
    }

    private void submit(TransactionBatchBuilder.BuildResult built, Runnable committed, ApplyUrgency visible) {
        long number = store.committer().nextNumber();
        DataDeviceChanges blocks = built.blocks();
        int metadataBytes = batch.size();
        long dataBytes = blocks.directBytes() + (long) blocks.deferred().size() * BlockFile.BLOCK;
        store.writeBack().submitted(number, blocks);
        store.committer().add(batch, blocks, visible, () -> {
            store.writeBack().durable(number, blocks);
            committed.run();
            resume();
        });
        listings.submitted(batch);
        if (built.changesClientsOmap()) {
            store.reads().omapsChange(batch);
        }
        batch.clear(); // frees a large buffer before the committer makes its copies
        store.pending().add(built.changes(), number);
        for (long object : built.changes().omaps()) {
            reads.omapChanges(object);
            if (built.changesClientsOmap()) {
                compactions.omapChanges(object);
            }
        }
        capacity.submitted(dataBytes, metadataBytes, !blocks.direct().isEmpty());
    }
}
