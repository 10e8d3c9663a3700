package io.spirula.osd.store.rocks;

import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.CommitPacing;
import io.spirula.osd.store.disk.RocksBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit thread. It makes all transactions submitted so far durable with one record of the journal, and runs their
 * completions on the reactor, in the order of submission. Data in the block file is made durable first, so a record
 * never refers to data that a crash could lose.
 *
 * <p>The database gets many records at once, when enough have gathered or a read needs them. That costs less, and is no
 * part of a write's latency.
 */
final class RocksCommitter {
    /** The time in nanoseconds after which a wait for the disk fails. */
    private static final long TIMEOUT_NANOS = 150_000_000_000L;

    /** The size in bytes from which further transactions go to the next record of the journal. */
    private static final int RECORD_BYTES = 1 << 20;

    /** A transaction counts as one more for each so many bytes, because large ones gain nothing from waiting. */
    private static final int WEIGHT_BYTES = 128 << 10;

    private static final int AWAKE = Integer.MAX_VALUE;

    /** The weight of a group that takes no more transactions, and so has nothing to wait for. */
    private static final int FULL = AWAKE - 1;

    private static final int FIRST_BUFFER_BYTES = 128 << 10;

    /**
     * The number of keys from which completions do not wait for {@link Visible#SOON}. Inserting so many takes longer
     * than a second hand-over to the reactor.
     */
    private static final int MANY_KEYS = 512;

    /** The time by which the database has to get a transaction, from the weakest demand to the strongest. */
    enum Visible {
        /** At any time, because reads find the changes in {@link Pending}, or are rare. */
        LATER,
        /** As soon as it is durable, because a read that waits for it will probably follow. */
        SOON,
        /** Before its completion, which starts work that reads the database alone. */
        FIRST
    }

    /** The transactions of one record of the journal. */
    private static final class Group {
        final RocksBatch record;
        final List<BlockIo.Writing> data = new ArrayList<>(0);
        final List<Runnable> completions = new ArrayList<>();
        Visible visible = Visible.LATER;

        /** The number of transactions, of which large ones count several times. */
        int weight;

        Group(RocksBatch record) {
            this.record = record;
        }
    }

    private final RocksDatabase db;
    private final BlockIo io;
    private final long maxUnwrittenBytes;
    private final CommitPacing pacing;
    private final Executor reactor;
    private final LongConsumer readable;
    private final Consumer<StoreException> failed;
    private final Thread thread;
    private final Runnable wake = this::wake;

    /** Is also the lock for {@link #spare} and {@link #wakesAt}. */
    private final ArrayDeque<Group> waiting = new ArrayDeque<>();

    /** The buffers of earlier groups. Two suffice: the reactor fills one while the other is written. */
    private final ArrayDeque<RocksBatch> spare = new ArrayDeque<>();

    /** The {@linkplain Group#weight weight} of the waiting transactions at which the thread has to be woken. */
    private int wakesAt = AWAKE;

    /** Is notified when {@link #written} grows. */
    private final Object progress = new Object();

    // The numbers of the last transaction that was added, is durable, is in the database, and that a read waits for.
    private long added;
    private long durable;
    private volatile long written;
    private final AtomicLong wanted = new AtomicLong();

    private long unwrittenBytes;
    private volatile boolean stopping;
    private volatile boolean broken;
    private volatile @Nullable StoreException cause;

    /** @param readable gets, on the reactor, the number up to which the database has all transactions */
    RocksCommitter(
            RocksDatabase db,
            BlockIo io,
            RocksOptions options,
            Executor reactor,
            LongConsumer readable,
            Consumer<StoreException> failed) {
        this.db = db;
        this.io = io;
        maxUnwrittenBytes = options.unwrittenBytes();
        pacing = new CommitPacing(options.commitDelayNanos());
        this.reactor = reactor;
        this.readable = readable;
        this.failed = failed;
        thread = Thread.ofPlatform().name("store-commit").daemon().start(this::run);
    }

    /**
     * Queues a copy of a transaction's batch. Returns the transaction's number; numbers start at 1 and increase. Must
     * be called on the reactor.
     *
     * @param data the data in the block file that the batch refers to; null if there is none
     * @param committed runs when the transaction is durable
     */
    long add(RocksBatch batch, BlockIo.@Nullable Writing data, Visible visible, Runnable committed) {
        synchronized (waiting) {
            Group group = waiting.peekLast();
            if (group == null || group.record.size() >= RECORD_BYTES) {
                group = new Group(spare.isEmpty() ? new RocksBatch(FIRST_BUFFER_BYTES) : spare.pop());
                waiting.add(group);
            }
            group.record.addAll(batch);
            group.completions.add(committed);
            group.weight += 1 + (int) ((batch.size() + (data == null ? 0 : data.bytes)) / WEIGHT_BYTES);
            if (group.record.size() >= RECORD_BYTES) {
                group.weight = FULL;
            }
            if (data != null) {
                group.data.add(data);
            }
            if (visible.compareTo(group.visible) > 0) {
                group.visible = visible;
            }
            if (group.weight >= wakesAt) {
                // The thread is woken after the reactor has read its sockets, so that these requests share one sync.
                wakesAt = AWAKE;
                reactor.execute(wake);
            }
        }
        return ++added;
    }

    private void wake() {
        LockSupport.unpark(thread);
    }

    /** Returns whether the transaction with this number can be read from the database. */
    boolean hasWritten(long number) {
        return written >= number;
    }

    /**
     * Has the transaction with this number written to the database, and waits for that. Any thread may call this.
     * Throws StoreException if the store has failed or the wait takes too long.
     */
    void awaitWritten(long number) {
        long start = System.nanoTime();
        wanted.accumulateAndGet(number, Math::max);
        wake();
        synchronized (progress) {
            while (written < number) {
                if (broken || System.nanoTime() - start > TIMEOUT_NANOS) {
                    StoreException why = cause;
                    throw why != null ? why : StoreException.io("the disk has not answered in time");
                }
                try {
                    progress.wait(1000);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw StoreException.io("interrupted while waiting for the disk", e);
                }
            }
        }
    }

    /** Stops the thread after a failure of the store. No completion runs after this call. */
    void halt() {
        broken = true;
    }

    /** Commits all queued transactions and ends the thread. */
    void close() {
        stopping = true;
        wake();
        join(thread);
    }

    /** Waits until a thread has ended, even if the calling thread is interrupted. */
    static void join(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!broken && step()) {
                // Each step is a method of its own, which the JVM compiles sooner than a loop.
            }
        } catch (StoreException e) {
            end(e);
        } catch (RuntimeException | Error e) {
            // Without this thread, nothing is acknowledged. The JVM may report a fault of the mapped sync mark late.
            end(StoreException.io("cannot commit: " + e, e));
        }
    }

    /** Commits the next group, or waits for one. Returns false when the thread has to end. */
    private boolean step() {
        // This thread is only interrupted to end the process. Queued transactions are still committed.
        if (Thread.interrupted()) {
            stopping = true;
        }
        boolean isLast = stopping;
        Group group;
        long now = System.nanoTime();
        long delay = isLast || wanted.get() > durable ? 0 : pacing.remainingNanos(now);
        int awaited = delay == 0 ? 1 : pacing.awaited();
        synchronized (waiting) {
            group = waiting.isEmpty() || waiting.peek().weight < awaited ? null : waiting.poll();
            wakesAt = group == null ? awaited : AWAKE;
        }
        if (group != null) {
            commit(group, now);
        } else if (isLast) {
            write(); // Readers may still wait for it.
            return false;
        } else if (isWanted()) {
            write();
        } else if (delay > 0) {
            LockSupport.parkNanos(this, delay);
        } else {
            LockSupport.park(this);
        }
        return true;
    }

    private boolean isWanted() {
        return written < Math.min(wanted.get(), durable);
    }

    private void end(StoreException why) {
        cause = why;
        broken = true;
        failed.accept(why);
    }

    private void commit(Group group, long startNanos) {
        if (!group.data.isEmpty()) {
            io.finish(group.data);
        }
        if (!group.record.isEmpty() && !broken) {
            try (var _ = io.operations.begin()) {
                db.append(group.record);
            }
        }
        pacing.committed(group.completions.size() + countWaiting(), startNanos, System.nanoTime());
        durable += group.completions.size();
        unwrittenBytes += group.record.size();
        if (group.visible == Visible.FIRST || group.visible == Visible.SOON && group.record.count() < MANY_KEYS) {
            write(group.completions);
        } else {
            reactor.execute(() -> complete(group.completions));
            if (group.visible == Visible.SOON || unwrittenBytes >= maxUnwrittenBytes || isWanted()) {
                write();
            }
        }
        group.record.clear();
        synchronized (waiting) {
            if (spare.size() < 2) {
                spare.push(group.record);
            }
        }
    }

    private int countWaiting() {
        synchronized (waiting) {
            return waiting.isEmpty() ? 0 : waiting.peek().completions.size();
        }
    }

    private void write() {
        write(List.of());
    }

    /** Writes all durable transactions to the database, and then has {@code completions} run. */
    private void write(List<Runnable> completions) {
        long last = durable;
        if (broken || written == last) {
            return;
        }
        try (var _ = io.operations.begin()) {
            db.apply();
        }
        unwrittenBytes = 0;
        synchronized (progress) {
            written = last;
            progress.notifyAll();
        }
        reactor.execute(() -> {
            readable.accept(last);
            complete(completions);
        });
    }

    private void complete(List<Runnable> completions) {
        for (Runnable committed : completions) {
            if (!broken) {
                committed.run();
            }
        }
    }
}
