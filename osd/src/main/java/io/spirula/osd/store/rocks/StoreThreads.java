package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.HugePages;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.disk.LinuxFile;
import io.spirula.osd.store.disk.PageCacheReadNotifier;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The threads of a store on real disks. */
final class StoreThreads implements IoWorkers {
    /** The number of writer threads. Two are left for direct writes during a write-back and a checkpoint. */
    private static final int WRITERS = 4;

    /** The number of reads that can run at the same time. Idle threads end. */
    private static final int READERS = 32;

    /** The time after which an operation of the disk counts as failed. Ceph: osd_op_thread_suicide_timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(150);

    private final ExecutorService writers = Executors.newFixedThreadPool(WRITERS, named("store-write"));
    private final ExecutorService readers;
    private final ExecutorService committer = Executors.newSingleThreadExecutor(named("store-commit"));
    private final Object progress = new Object();
    private volatile @Nullable Thread looping;
    private volatile boolean isClosed;

    StoreThreads() {
        HandOffQueue tasks = new HandOffQueue();
        readers = new ThreadPoolExecutor(0, READERS, 10, TimeUnit.SECONDS, tasks, named("store-read"), tasks::keep);
    }

    private static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    /**
     * A task queue that makes a ThreadPoolExecutor start new threads before it queues tasks. It accepts a task only if
     * a thread is idle. When the pool is at its maximum size, the rejected task goes to {@link #keep}, which queues it.
     */
    private static final class HandOffQueue extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }

        void keep(Runnable task, ThreadPoolExecutor executor) {
            if (executor.isShutdown()) {
                throw new RejectedExecutionException("the store is closed");
            }
            super.offer(task);
        }
    }

    @Override
    public void read(Runnable task) {
        readers.execute(task);
    }

    @Override
    public void write(Runnable task) {
        writers.execute(task);
    }

    @Override
    public CommitThreadHandle loop(LongSupplier step) {
        committer.execute(() -> {
            looping = Thread.currentThread();
            while (!isClosed) {
                long delay = step.getAsLong();
                if (delay == IDLE) {
                    LockSupport.park(this);
                } else if (delay > 0) {
                    LockSupport.parkNanos(this, delay);
                }
            }
        });
        return () -> LockSupport.unpark(looping);
    }

    @Override
    public void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        synchronized (progress) {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw StoreException.io("the disk has not answered for " + TIMEOUT.toSeconds() + " s");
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

    @Override
    public void signal() {
        synchronized (progress) {
            progress.notifyAll();
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long diskReads() {
        return LinuxFile.diskReads();
    }

    @Override
    public @Nullable PageCacheReadNotifier openWaits(Reactor reactor) {
        return PageCacheReadNotifier.open(reactor);
    }

    /**
     * Stops the threads and waits for their tasks, even if the caller is interrupted, because the tasks use native
     * memory that is freed next.
     */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(looping);
        boolean wasInterrupted = Thread.interrupted();
        try {
            for (ExecutorService pool : List.of(committer, writers, readers)) {
                pool.shutdown();
                if (!pool.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    throw StoreException.io("the disk has not answered for " + TIMEOUT.toSeconds() + " s");
                }
            }
        } catch (InterruptedException e) {
            wasInterrupted = true;
            close();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public DataBufferPool buffers() {
        DataBufferPool.SHARED.allocateWith(HugePages::allocate);
        return DataBufferPool.SHARED;
    }
}
