package io.spirula.osd.store.journal;

import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The commit thread. It makes all transactions submitted so far durable with one record of the journal, and runs their
 * completions on the reactor, in the order of submission. Direct writes are made durable first, so a record never
 * refers to data that a crash could lose.
 *
 * <p>The database gets a checkpoint when enough metadata has accumulated or a read needs it. Another thread writes it
 * while the commits go on. They wait for it only at a switch of the journal's files, if the checkpoints fall behind, or
 * if they change a client's omap.
 */
public final class JournalCommitter {
    /** The size in bytes from which further transactions go to the next record of the journal. */
    private static final int RECORD_BYTES = 1 << 20;

    /**
     * The number of bytes for which a transaction counts as one more in the size of a group commit. Large transactions
     * thus fill a group sooner, because they gain nothing from waiting.
     */
    private static final int WEIGHT_BYTES = 128 << 10;

    /**
     * The size in bytes from which a transaction's direct writes start immediately on a writer thread. The commit
     * thread writes smaller ones together, which merges adjacent blocks.
     */
    private static final int WRITTEN_ALONE_BYTES = 512 << 10;

    /** The time without commits after which the thread preallocates the journal. */
    private static final long IDLE_NANOS = 50_000_000;

    private static final int AWAKE = Integer.MAX_VALUE;

    /** The {@link CommitGroup#weight} of a commit group that is full, and so is committed without delay. */
    private static final int FULL = AWAKE - 1;

    /**
     * The number of keys in a group commit from which the completions of {@link ApplyUrgency#SOON} transactions are
     * sent to the reactor before the database write, instead of after it. Inserting that many keys takes longer than
     * the extra hand-off.
     */
    private static final int MANY_KEYS = 512;

    /**
     * The urgency of applying a committed transaction to the database, from the weakest requirement to the strongest.
     */
    public enum ApplyUrgency {
        /** The database may get the transaction at any time, because reads find its changes in memory, or are rare. */
        LATER,
        /**
         * The database gets the transaction as soon as it is durable, because a read that waits for it will probably
         * follow.
         */
        SOON,
        /**
         * The database gets the transaction before its commit callback runs, because the callback starts work that
         * reads only the database.
         */
        FIRST
    }

    /** Receives the commit thread's progress and failures, on the reactor. */
    public interface Listener {
        /** Called when all transactions up to this sequence number have been applied to the database. */
        void applied(long transaction);

        /**
         * Called when a journal file is full. The file cannot be reused until its deferred writes have reached the data
         * device.
         */
        void journalSwitched();

        void failed(StoreException why);
    }

    /** The transactions of one group commit, which share one journal record. */
    private static final class CommitGroup {
        final JournalRecord record;
        final List<Runnable> completions = new ArrayList<>();

        /** The direct writes that the commit thread performs itself. */
        final List<BlockWrite> data = new ArrayList<>(0);

        /** The number of this group's transactions whose direct writes are in flight on writer threads. */
        final AtomicInteger writing = new AtomicInteger();

        /** The total length in bytes of the group's direct writes. */
        long directBytes;

        ApplyUrgency visible = ApplyUrgency.LATER;

        /**
         * The size of this group commit for pacing: its number of transactions, plus one for each {@link #WEIGHT_BYTES}
         * of their size.
         */
        int weight;

        /** The number of the first transaction. */
        final long first;

        CommitGroup(JournalRecord record, long first) {
            this.first = first;
            this.record = record;
        }
    }

    private final JournalWriter journal;
    private final BlockIo io;
    private final IoWorkers workers;
    private final long maxUnappliedBytes;
    private final CommitPacing pacing;
    private final Executor reactor;
    private final Listener listener;
    private final IoWorkers.CommitThreadHandle loop;

    /** The commit groups that wait to be written. Also the lock for {@link #spare} and {@link #wakesAt}. */
    private final ArrayDeque<CommitGroup> waiting = new ArrayDeque<>();

    /** Journal record buffers for reuse. Two suffice: the reactor fills one while the other is written. */
    private final ArrayDeque<JournalRecord> spare = new ArrayDeque<>();

    /** The {@linkplain CommitGroup#weight weight} of the waiting transactions at which the thread has to be woken. */
    private int wakesAt = 1;

    // The numbers of the last transaction that was added, is durable, is in the database, that a read waits for, and
    // whose deferred writes are on the data device.
    private long added;
    private long durable;
    private volatile long applied;
    private final AtomicLong wanted = new AtomicLong();
    private volatile long writtenBack;

    /**
     * The bytes of direct writes that must still be committed before the journal files are preallocated. A store that
     * gets little data thus never spends time and space on preallocation.
     */
    private long bytesUntilPreallocation;

    private boolean isPreallocated;
    private long lastCommitNanos;

    private volatile boolean isOverfull;
    private volatile boolean isCheckpointing;
    private final AtomicReference<@Nullable StoreException> failure = new AtomicReference<>();

    /**
     * Creates the committer and starts its thread.
     *
     * @param maxUnappliedBytes the length of the metadata that is applied to the database in one batch
     */
    public JournalCommitter(
            JournalWriter journal,
            BlockIo io,
            IoWorkers workers,
            long maxUnappliedBytes,
            CommitPacing pacing,
            Executor reactor,
            Listener listener) {
        this.journal = journal;
        this.io = io;
        this.workers = workers;
        this.maxUnappliedBytes = maxUnappliedBytes;
        this.pacing = pacing;
        this.reactor = reactor;
        this.listener = listener;
        bytesUntilPreallocation = journal.fileBytes();
        loop = workers.loop(this::step);
    }

    /** Returns the number that the next transaction gets. Numbers start at 1. Must be called on the reactor. */
    public long nextNumber() {
        return added + 1;
    }

    /**
     * Queues a transaction, with a copy of its batch. Must be called on the reactor.
     *
     * @param committed runs when the transaction is durable
     */
    public void add(KeyValueBatch batch, DataDeviceChanges blocks, ApplyUrgency visible, Runnable committed) {
        added++;
        long directBytes = blocks.directBytes();
        synchronized (waiting) {
            CommitGroup group = waiting.peekLast();
            if (group == null || group.weight == FULL) {
                group = new CommitGroup(spare.isEmpty() ? new JournalRecord() : spare.pop(), added);
                waiting.add(group);
            }
            group.record.add(batch, blocks);
            group.completions.add(committed);
            group.weight += 1 + (int) ((batch.size() + directBytes) / WEIGHT_BYTES);
            if (group.record.size() >= RECORD_BYTES) {
                group.weight = FULL;
            }
            group.directBytes += directBytes;
            if (directBytes >= WRITTEN_ALONE_BYTES) {
                writeElsewhere(blocks.direct(), group.writing);
            } else if (directBytes > 0) {
                group.data.addAll(blocks.direct());
            }
            if (visible.compareTo(group.visible) > 0) {
                group.visible = visible;
            }
            if (group.weight >= wakesAt) {
                // The thread is woken after the reactor has read its sockets, so that these requests share one sync.
                wakesAt = AWAKE;
                reactor.execute(loop::wake);
            }
        }
    }

    private void writeElsewhere(List<BlockWrite> data, AtomicInteger writing) {
        writing.incrementAndGet();
        workers.write(() -> {
            try {
                if (failure.get() == null) {
                    io.write(data);
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                end(e);
            }
            writing.decrementAndGet();
            workers.signal();
        });
    }

    /** Notes that the deferred writes of all transactions up to this number are durable on the data device. */
    public void writtenBack(long transaction) {
        writtenBack = transaction;
    }

    /** Returns whether the journal has outgrown its size, because the write-back is late. */
    public boolean isOverfull() {
        return isOverfull;
    }

    /** Returns whether the transaction with this number can be read from the database. */
    public boolean hasApplied(long number) {
        return applied >= number;
    }

    /**
     * Requests that the transaction with this sequence number be applied to the database, and blocks until it is. Any
     * thread may call this.
     *
     * @throws StoreException if the store has failed, or the wait takes too long
     */
    public void awaitApplied(long number) {
        if (hasApplied(number)) {
            return;
        }
        wanted.accumulateAndGet(number, Math::max);
        loop.wake();
        workers.await(() -> applied >= number || failure.get() != null);
        StoreException why = failure.get();
        if (applied < number && why != null) {
            throw why;
        }
    }

    public boolean isHalted() {
        return failure.get() != null;
    }

    /** Stops committing after a failure of the store. No completion runs after this call. */
    public void halt(StoreException why) {
        failure.compareAndSet(null, why);
        workers.signal();
    }

    /**
     * Commits all queued transactions. No completion runs. Must be called on the reactor.
     *
     * @throws StoreException if the store fails, or has failed, before all are committed
     */
    public void close() {
        try {
            awaitApplied(added);
        } finally {
            halt(StoreException.io("the store is closed"));
        }
    }

    private long step() {
        try {
            return failure.get() == null ? commitNext() : IoWorkers.IDLE;
        } catch (RuntimeException | Error e) {
            // Without this thread, nothing is acknowledged.
            end(e);
            return IoWorkers.IDLE;
        }
    }

    private void end(Throwable cause) {
        StoreException why =
                cause instanceof StoreException e ? e : StoreException.io("cannot commit: " + cause, cause);
        halt(why);
        reactor.execute(() -> listener.failed(why));
    }

    /** Commits the next group if it is due. Returns the time until the next step in nanoseconds. */
    private long commitNext() {
        CommitGroup group;
        long now = workers.nanoTime();
        long delay = wanted.get() > durable ? 0 : pacing.remainingNanos(now);
        int awaited = delay == 0 ? 1 : pacing.awaited();
        synchronized (waiting) {
            group = waiting.isEmpty() || waiting.peek().weight < awaited ? null : waiting.poll();
            wakesAt = group == null ? awaited : AWAKE;
        }
        if (group != null) {
            commit(group, now);
        } else if (isCheckpointDue()) {
            checkpointElsewhere();
        } else {
            return delay > 0 ? delay : preallocate(now);
        }
        return 0;
    }

    /**
     * Preallocates the journal files while the store is idle, so that later commits need not write zeros. A store that
     * gets little data, as in a test, skips that. Returns the time until the next step in nanoseconds.
     */
    private long preallocate(long now) {
        if (isPreallocated || bytesUntilPreallocation > 0) {
            return IoWorkers.IDLE;
        }
        if (now - lastCommitNanos < IDLE_NANOS) {
            return lastCommitNanos + IDLE_NANOS - now;
        }
        try (var _ = io.operations.begin()) {
            isPreallocated = !journal.preallocate();
        }
        return 0;
    }

    private boolean isCheckpointDue() {
        return !isCheckpointing
                && (applied < Math.min(wanted.get(), durable)
                        || journal.unappliedBytes() >= maxUnappliedBytes
                        || journal.isFlushDue());
    }

    private void commit(CommitGroup group, long startNanos) {
        if (group.directBytes > 0) {
            io.write(group.data);
            workers.await(() -> group.writing.get() == 0);
            io.sync();
        }
        if (failure.get() != null) {
            return;
        }
        Invariant.check(group.first == durable + 1, "transactions are committed without a gap", group.first);
        Invariant.check(applied <= durable, "only durable transactions are in the database", durable);
        Invariant.check(writtenBack <= durable, "only durable transactions are written back", durable);
        Invariant.check(group.writing.get() == 0, "a record follows the data that it refers to", group.first);
        if (!group.record.isEmpty()) {
            append(group.record, durable + group.completions.size());
        }
        lastCommitNanos = workers.nanoTime();
        bytesUntilPreallocation -= group.directBytes;
        pacing.committed(group.completions.size() + countWaiting(), startNanos, lastCommitNanos);
        durable += group.completions.size();
        if (group.visible == ApplyUrgency.FIRST
                || group.visible == ApplyUrgency.SOON && group.record.metadata.count() < MANY_KEYS) {
            awaitCheckpoint();
            checkpoint(group.completions).run();
        } else {
            reactor.execute(() -> complete(group.completions));
            if (group.visible == ApplyUrgency.SOON) {
                wanted.accumulateAndGet(durable, Math::max);
            }
        }
        group.record.clear();
        if (journal.unappliedBytes() >= 2 * maxUnappliedBytes) {
            awaitCheckpoint();
        }
        if (isCheckpointDue()) {
            checkpointElsewhere();
        }
        synchronized (waiting) {
            if (spare.size() < 2) {
                spare.push(group.record);
            }
        }
    }

    private void append(JournalRecord record, long transaction) {
        try (var _ = io.operations.begin()) {
            journal.writtenBack(writtenBack);
            if (journal.shouldSwitch()) {
                awaitCheckpoint();
                journal.switchFiles();
                reactor.execute(listener::journalSwitched);
                journal.writtenBack(writtenBack);
            }
            journal.append(record, transaction);
        }
        isOverfull = journal.isOverfull();
    }

    private int countWaiting() {
        synchronized (waiting) {
            return waiting.isEmpty() ? 0 : waiting.peek().completions.size();
        }
    }

    /**
     * Begins a checkpoint of all durable transactions. Returns the task that writes it, and then has the reactor run
     * {@code completions}.
     */
    private Runnable checkpoint(List<Runnable> completions) {
        long last = durable;
        Runnable write = journal.beginCheckpoint();
        return () -> {
            try (var _ = io.operations.begin()) {
                write.run();
            }
            applied = last;
            workers.signal();
            reactor.execute(() -> {
                listener.applied(last);
                complete(completions);
            });
        };
    }

    private void checkpointElsewhere() {
        Runnable checkpoint = checkpoint(List.of());
        isCheckpointing = true;
        workers.write(() -> {
            try {
                checkpoint.run();
                isCheckpointing = false;
                workers.signal();
                loop.wake();
            } catch (RuntimeException | Error e) {
                end(e);
            }
        });
    }

    /**
     * Waits until no checkpoint is in progress.
     *
     * @throws StoreException if the store fails before
     */
    private void awaitCheckpoint() {
        if (isCheckpointing) {
            workers.await(() -> !isCheckpointing || failure.get() != null);
        }
        StoreException why = failure.get();
        if (isCheckpointing && why != null) {
            throw why;
        }
    }

    private void complete(List<Runnable> completions) {
        for (Runnable committed : completions) {
            if (failure.get() == null) {
                committed.run();
            }
        }
    }
}
