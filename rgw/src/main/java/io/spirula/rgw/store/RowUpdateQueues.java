package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes this gateway's updates of a contended table row. Among concurrent read-modify-write updates only one
 * commit succeeds, so without a queue the retries grow quadratically.
 */
public final class RowUpdateQueues {
    private record RowKey(String table, Bytes row) {}

    private record QueuedUpdate<T>(Supplier<CompletableFuture<T>> change, CompletableFuture<T> result) {
        /**
         * Runs the queued update and completes its result. Returns true to continue with the queue; fails on a
         * {@link StoreException}.
         */
        CompletableFuture<Boolean> take() {
            return FutureFailures.attempt(change).handle((value, error) -> {
                FutureFailures.settle(result, value, error);
                if (error != null && Futures.cause(error) instanceof StoreException failure) {
                    throw failure;
                }
                return true;
            });
        }
    }

    /**
     * The waiting updates of each table row that has an update in flight. The queues are bounded, because each update
     * belongs to a client request in flight.
     */
    private final Map<RowKey, Queue<QueuedUpdate<?>>> queues;

    private final String table;

    /** The link to the reactor that works through the queues. */
    private final ReactorLink owner;

    public RowUpdateQueues() {
        this(new ConcurrentHashMap<>(), "", ReactorLink.NONE);
    }

    private RowUpdateQueues(Map<RowKey, Queue<QueuedUpdate<?>>> queues, String table, ReactorLink owner) {
        this.owner = owner;
        this.queues = queues;
        this.table = table;
    }

    /** Returns the queues of one table's rows. */
    public RowUpdateQueues ofTable(String name) {
        return new RowUpdateQueues(queues, name, owner);
    }

    /** Returns the same queues for another reactor of the gateway. Each update still runs on its caller's reactor. */
    public RowUpdateQueues through(ReactorLink link) {
        return new RowUpdateQueues(queues, table, link);
    }

    /** Returns whether updates of a row are currently being serialized through a queue. */
    public boolean hasQueue(Bytes row) {
        return !queues.isEmpty() && queues.containsKey(new RowKey(table, row));
    }

    /**
     * Runs an update of a table row after the updates already queued for that row. If an earlier update fails with a
     * {@link StoreException}, the queued ones fail too, instead of each waiting for its own timeout.
     */
    public <T> CompletableFuture<T> add(Bytes row, Supplier<CompletableFuture<T>> change) {
        return owner.call(() -> enqueue(row, () -> owner.reversed().call(change)));
    }

    private <T> CompletableFuture<T> enqueue(Bytes row, Supplier<CompletableFuture<T>> change) {
        RowKey rowKey = new RowKey(table, row);
        QueuedUpdate<T> update = new QueuedUpdate<>(change, new CompletableFuture<>());
        Queue<QueuedUpdate<?>> fresh = new ArrayDeque<>();
        boolean isFirst;
        synchronized (queues) {
            isFirst = queues.putIfAbsent(rowKey, fresh) == null;
            queues.getOrDefault(rowKey, fresh).add(update);
        }
        if (isFirst) {
            AsyncLoop.whileTrue(() -> next(rowKey, fresh)).exceptionally(error -> failAll(rowKey, fresh, error));
        }
        return update.result;
    }

    /** Runs the oldest queued update of a row. Returns false, and removes the queue, if it is empty. */
    private CompletableFuture<Boolean> next(RowKey rowKey, Queue<QueuedUpdate<?>> queue) {
        QueuedUpdate<?> update;
        synchronized (queues) {
            update = queue.poll();
            if (update == null) {
                queues.remove(rowKey);
                return CompletableFuture.completedFuture(false);
            }
        }
        return update.take();
    }

    private @Nullable Void failAll(RowKey rowKey, Queue<QueuedUpdate<?>> queue, Throwable error) {
        synchronized (queues) {
            queues.remove(rowKey);
        }
        queue.forEach(waiting -> waiting.result.completeExceptionally(Futures.cause(error)));
        return null;
    }
}
