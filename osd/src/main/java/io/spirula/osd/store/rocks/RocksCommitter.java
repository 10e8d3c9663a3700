package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.RocksBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit thread. It makes all transactions submitted so far durable with one record of the journal, writes them to
 * the database, and runs their completions on the reactor, in the order of submission. Data in the block file is made
 * durable first, so a record never refers to data that a crash could lose.
 */
final class RocksCommitter {
    /** The time in nanoseconds after which a wait for the disk fails. */
    private static final long TIMEOUT_NANOS = 150_000_000_000L;

    /** The size in bytes from which further transactions go to the next record of the journal. */
    private static final int RECORD_BYTES = 8 << 20;

    /**
     * The number of keys from which completions run before the database has the keys. Inserting so many takes longer
     * than a second hand-over to the reactor.
     */
    private static final int MANY_KEYS = 512;

    /**
     * The callbacks of a batch.
     *
     * @param readable runs when the database has the batch
     * @param committed runs when the batch is durable
     * @param mayBeEarly whether {@code committed} may run before {@code readable}
     */
    record Completion(Runnable readable, Runnable committed, boolean mayBeEarly) {}

    /**
     * A queued transaction.
     *
     * @param batch the changes of the database, in the format of {@link RocksBatch}; empty if there are none
     * @param data the data in the block file that the batch refers to; null if there is none
     */
    private record Waiting(Bytes batch, BlockIo.@Nullable Writing data, Completion completion) {}

    private final RocksDatabase db;
    private final BlockIo io;
    private final Executor reactor;
    private final Consumer<StoreException> failed;
    private final Thread thread;
    private final RocksBatch record = new RocksBatch(256 << 10);
    private final Object lock = new Object();
    private List<Waiting> waiting = new ArrayList<>();
    private long added;
    private volatile long written;
    private boolean idle;
    private boolean stopping;
    private volatile boolean broken;
    private volatile @Nullable StoreException cause;

    RocksCommitter(RocksDatabase db, BlockIo io, Executor reactor, Consumer<StoreException> failed) {
        this.db = db;
        this.io = io;
        this.reactor = reactor;
        this.failed = failed;
        thread = Thread.ofPlatform().name("store-commit").daemon().start(this::run);
    }

    /**
     * Queues a batch. It is written to the database once {@code data} is durable, and before all batches that are
     * queued later. Returns the batch's number; numbers start at 1 and increase. Must be called on the reactor.
     */
    long add(RocksBatch batch, BlockIo.@Nullable Writing data, Completion completion) {
        Waiting one = new Waiting(batch.isEmpty() ? Bytes.EMPTY : Bytes.wrap(batch.toArray()), data, completion);
        synchronized (lock) {
            waiting.add(one);
            if (idle) {
                // The thread is woken after the reactor has read its sockets, so that these requests share one sync.
                idle = false;
                reactor.execute(this::wake);
            }
            return ++added;
        }
    }

    private void wake() {
        synchronized (lock) {
            lock.notifyAll();
        }
    }

    /** Returns whether the batch with this number can be read from the database. */
    boolean hasWritten(long number) {
        return written >= number;
    }

    /**
     * Waits until the batch with this number has been written to the database. Any thread may call this. Throws
     * StoreException if the store has failed or the wait takes too long.
     */
    void awaitWritten(long number) {
        long start = System.nanoTime();
        synchronized (lock) {
            lock.notifyAll(); // the reactor may wait here before it has woken the commit thread
            while (written < number) {
                if (broken || System.nanoTime() - start > TIMEOUT_NANOS) {
                    StoreException why = cause;
                    throw why != null ? why : StoreException.io("the disk has not answered in time");
                }
                try {
                    lock.wait(1000);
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
        synchronized (lock) {
            stopping = true;
            lock.notifyAll();
        }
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
        for (List<Waiting> batch = take(); batch != null && !broken; batch = take()) {
            try {
                write(batch);
            } catch (StoreException e) {
                end(e);
                return;
            } catch (RuntimeException | OutOfMemoryError e) {
                // This is not a failure of the disk, but it is as fatal: without this thread, no transaction is
                // acknowledged.
                end(StoreException.io("cannot commit: " + e, e));
                return;
            }
        }
    }

    private void complete(List<Waiting> batch, Consumer<Completion> step) {
        reactor.execute(() -> {
            for (Waiting one : batch) {
                if (!broken) {
                    step.accept(one.completion);
                }
            }
        });
    }

    private void end(StoreException why) {
        cause = why;
        broken = true;
        failed.accept(why);
    }

    private void write(List<Waiting> batch) {
        List<BlockIo.Writing> data = new ArrayList<>(0);
        for (Waiting one : batch) {
            if (one.data != null) {
                data.add(one.data);
            }
        }
        if (!data.isEmpty()) {
            io.finish(data);
        }
        for (Waiting one : batch) {
            if (record.size() >= RECORD_BYTES) {
                writeRecord(() -> {});
            }
            if (!one.batch.isEmpty()) {
                record.addAll(one.batch);
            }
        }
        boolean isEarly = record.count() >= MANY_KEYS && batch.stream().allMatch(one -> one.completion.mayBeEarly);
        writeRecord(isEarly ? () -> complete(batch, one -> one.committed.run()) : () -> {});
        synchronized (lock) {
            written += batch.size();
            lock.notifyAll();
        }
        complete(batch, one -> {
            one.readable.run();
            if (!isEarly) {
                one.committed.run();
            }
        });
    }

    private void writeRecord(Runnable durable) {
        if (!record.isEmpty() && !broken) {
            try (var _ = io.operations.begin()) {
                db.write(record, durable);
            }
        }
        record.clear();
    }

    private @Nullable List<Waiting> take() {
        synchronized (lock) {
            while (waiting.isEmpty()) {
                if (stopping) {
                    return null;
                }
                idle = true;
                try {
                    lock.wait();
                } catch (InterruptedException e) {
                    // This thread is only interrupted to end the process. Queued transactions are still committed.
                    stopping = true;
                }
                idle = false;
            }
            List<Waiting> batch = waiting;
            waiting = new ArrayList<>(batch.size());
            return batch;
        }
    }
}
