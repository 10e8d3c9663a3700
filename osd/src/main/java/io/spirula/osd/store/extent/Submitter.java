package io.spirula.osd.store.extent;

import io.spirula.osd.store.Attempt;
import io.spirula.osd.store.Backlog;
import io.spirula.osd.store.Compression;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.journal.BlockChanges;
import io.spirula.osd.store.journal.Committer.Visible;
import io.spirula.osd.store.journal.WriteBack;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.space.DamagedCounts;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies the transactions of an {@link ExtentStore}. If a transaction needs data that is not in memory, or memory or
 * space that earlier ones still take, it goes to the {@link Backlog}, so that the reactor does not wait for the disk.
 */
final class Submitter {
    /** The bytes of large writes that may be on their way to the disk. */
    private static final long MAX_LARGE_BYTES = 64L << 20;

    /** The size from which a write counts as large. */
    private static final int LARGE_BYTES = 32 << 10;

    private final StoreParts store;
    private final DiskReads reads;
    private final Listings listings;
    private final Capacity capacity;
    private final Compactions compactions;
    private final Executor reactor;
    private final Consumer<StoreException> failed;

    /** The buffer for the batch of one transaction after the other. */
    private final Batch batch = new Batch(64 << 10);

    final Backlog backlog = new Backlog(this::apply);
    LongFunction<Compression> compression = _ -> Compression.NONE;

    /** Whether the backlog is being applied with reads that wait for the disk. */
    private boolean finishing;

    private boolean ended;

    Submitter(
            StoreParts store,
            DiskReads reads,
            Listings listings,
            Capacity capacity,
            Compactions compactions,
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

    /** No transaction may follow one that has failed, not even while the store closes and finishes its backlog. */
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
                if (apply(transaction, committed, Attempt.FIRST, false)) {
                    return;
                }
            } catch (NotInMemory e) {
                // Nothing has changed. The backlog applies the transaction once its data is in memory.
            }
        }
        if (transaction.staged() instanceof StagedData staged) {
            staged.hold();
        }
        backlog.add(transaction, committed);
    }

    /** Transactions without data wait only for the journal, because peering and deletions depend on them. */
    private boolean mayProceed(Transaction transaction) {
        WriteBack writeBack = store.writeBack();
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
     * Runs {@code reader} once, after transactions of the backlog were applied, but not within the call that finishes
     * it.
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
    private boolean apply(Backlog.Waiting one) {
        if (ended || !finishing && (one.reading || !mayProceed(one.transaction))) {
            return false;
        }
        try {
            if (!apply(one.transaction, one.committed, finishing ? null : one.attempt, true)) {
                return false;
            }
        } catch (NotInMemory e) {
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
     * Builds a transaction's batch and submits it. Returns false if it has to wait for freed blocks. Throws NotInMemory
     * within an attempt, and StoreException of kind DAMAGED. All three have no effect.
     *
     * @param attempt null for a transaction that waits for the disk
     * @param skipsDamaged whether to leave out changes of objects with damaged records, instead of throwing
     */
    private boolean apply(
            Transaction transaction, Runnable committed, @Nullable Attempt attempt, boolean skipsDamaged) {
        TransactionWriter writer = new TransactionWriter(store, compression, batch, transaction);
        if (skipsDamaged) {
            writer.skipDamaged();
        }
        TransactionWriter.Built built;
        Attempt before = store.reads().enter(attempt);
        try {
            if (attempt != Attempt.FIRST) {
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
        } catch (DamagedCounts e) {
            fail(e.toFailure());
            return true;
        } finally {
            store.reads().enter(before);
        }
        Visible soon = built.changesClientsOmap() ? Visible.SOON : Visible.LATER;
        submit(built, committed, transaction.changesCollections() ? Visible.FIRST : soon);
        return true;
    }

    /**
     * Builds and submits a change that the store makes by itself. Throws NotInMemory within an attempt, without any
     * effect. The store fails if it cannot build the change.
     */
    void submitOwn(Function<TransactionWriter, TransactionWriter.Built> build, Runnable done, Visible visible) {
        try {
            if (!ended) {
                submit(build.apply(new TransactionWriter(store, compression, batch, new Transaction())), done, visible);
            }
        } catch (StoreException e) {
            fail(e);
        } catch (DamagedCounts e) {
            fail(e.toFailure());
        }
    }

    private void submit(TransactionWriter.Built built, Runnable committed, Visible visible) {
        long number = store.committer().nextNumber();
        BlockChanges blocks = built.blocks();
        int metadataBytes = batch.size();
        long dataBytes = blocks.directBytes() + (long) blocks.deferred().size() * BlockFile.BLOCK;
        store.writeBack().submitted(number, blocks);
        store.committer().add(batch, blocks, visible, () -> {
            store.writeBack().durable(number, blocks);
            committed.run();
            resume();
        });
        listings.submitted(batch);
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
