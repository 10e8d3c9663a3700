package io.spirula.rgw.store.file;

import io.spirula.common.env.Reactor;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The file store's group commit thread. Applies queued changes in order; all changes that are queued during one fsync
 * become durable with the next.
 */
final class FileCommitThread {
    private static final int MAX_QUEUED = 16_384;

    /** A change queued for commit, with its result or failure. */
    private static final class QueuedCommit<T> {
        private final Function<CommitBatch, T> change;
        private final CompletableFuture<T> answer;
        private final Reactor reactor;
        private @Nullable T result;
        private @Nullable StoreException failure;

        QueuedCommit(Function<CommitBatch, T> change, CompletableFuture<T> answer, Reactor reactor) {
            this.reactor = reactor;
            this.change = change;
            this.answer = answer;
        }

        void apply(CommitBatch batch) {
            if (answer.isDone()) {
                return; // Its deadline has passed while it was queued.
            }
            try {
                result = change.apply(batch);
            } catch (RuntimeException e) {
                failure = DiskIoThreadPool.failure(e);
            }
        }

        void complete(@Nullable StoreException writeFailure) {
            FutureFailures.settle(answer, result, failure != null ? failure : writeFailure);
        }
    }

    private final MetadataDatabase db;
    private final Thread thread = new Thread(this::run, "rgw-store-commit");
    private final Object lock = new Object();
    private List<QueuedCommit<?>> queue = new ArrayList<>();
    private boolean stopping;

    FileCommitThread(MetadataDatabase db) {
        this.db = db;
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Queues a change. The future completes on the reactor of {@code answers} with the change's result when it is
     * durable. A change must not write anything before it throws an exception.
     */
    <T> CompletableFuture<T> commit(Function<CommitBatch, T> change, DiskIoTimeouts answers) {
        CompletableFuture<T> answer = answers.begin();
        synchronized (lock) {
            if (!stopping && queue.size() < MAX_QUEUED) {
                queue.add(new QueuedCommit<>(change, answer, answers.reactor()));
                lock.notifyAll();
                return answer;
            }
        }
        answer.completeExceptionally(new StoreException(stopping ? "the store is closed" : "the commit queue is full"));
        return answer;
    }

    private void run() {
        for (List<QueuedCommit<?>> group = take(); !group.isEmpty(); group = take()) {
            int from = 0;
            while (from < group.size()) {
                from = write(group, from);
            }
        }
    }

    /** Writes as many changes as fit into a batch, and returns the index of the next one. */
    private int write(List<QueuedCommit<?>> group, int from) {
        int to = from;
        StoreException failure = null;
        try (CommitBatch batch = new CommitBatch(db)) {
            while (to < group.size() && !batch.isFull()) {
                group.get(to++).apply(batch);
            }
            batch.write();
        } catch (RuntimeException | OutOfMemoryError e) {
            failure = DiskIoThreadPool.failure(e);
        }
        StoreException why = failure;
        Map<Reactor, List<QueuedCommit<?>>> done = new LinkedHashMap<>();
        for (QueuedCommit<?> one : group.subList(from, to)) {
            done.computeIfAbsent(one.reactor, unused -> new ArrayList<>()).add(one);
        }
        done.forEach((reactor, its) -> reactor.execute(() -> its.forEach(one -> one.complete(why))));
        return to;
    }

    /** Blocks until changes are queued, and returns all of them. Returns an empty list when the thread must stop. */
    private List<QueuedCommit<?>> take() {
        synchronized (lock) {
            while (queue.isEmpty() && !stopping) {
                try {
                    lock.wait();
                } catch (InterruptedException e) {
                    stopping = true;
                }
            }
            List<QueuedCommit<?>> group = queue;
            queue = new ArrayList<>(group.size());
            return group;
        }
    }

    /** Refuses new changes, and waits up to {@code seconds} until the queued ones are durable. */
    void close(int seconds) {
        synchronized (lock) {
            stopping = true;
            lock.notifyAll();
        }
        try {
            thread.join(TimeUnit.SECONDS.toMillis(seconds));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
