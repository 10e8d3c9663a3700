package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes this gateway's updates of a contended table row. Among concurrent read-modify-write updates only one
 * commit succeeds, so without a queue the retries grow quadratically.
 */
public final class RowQueues {
    private record Row(String table, Bytes row) {}

    private record Turn<T>(Supplier<CompletableFuture<T>> change, CompletableFuture<T> result) {
        /**
         * Runs the queued update and completes its result. Returns true to continue with the queue; fails on a
         * {@link StoreException}.
         */
        CompletableFuture<Boolean> take() {
            return Failures.attempt(change).handle((value, error) -> {
                Failures.settle(result, value, error);
                if (error != null && Failures.cause(error) instanceof StoreException failure) {
                    throw failure;
                }
                return true;
            });
        }
    }

    /** The queued changes of each row that has a change in flight. Each belongs to a request in flight. */
    private final Map<Row, Queue<Turn<?>>> queues;

    private final String table;

    public RowQueues() {
        this(new HashMap<>(), "");
    }

    private RowQueues(Map<Row, Queue<Turn<?>>> queues, String table) {
        this.queues = queues;
        this.table = table;
    }

    /** Returns the queues of one table's rows. */
    public RowQueues ofTable(String name) {
        return new RowQueues(queues, name);
    }

    /** Returns whether updates of a row are currently being serialized through a queue. */
    public boolean hasQueue(Bytes row) {
        synchronized (queues) {
            return !queues.isEmpty() && queues.containsKey(new Row(table, row));
        }
    }

    /**
     * Runs an update of a row after the updates already queued for it. If one of them fails with a
     * {@link StoreException}, this one fails too, so that their timeouts do not add up.
     */
    public <T> CompletableFuture<T> add(Bytes row, Supplier<CompletableFuture<T>> change) {
        Row place = new Row(table, row);
        Turn<T> turn = new Turn<>(change, new CompletableFuture<>());
        Queue<Turn<?>> fresh = new ArrayDeque<>();
        boolean isFirst;
        synchronized (queues) {
            isFirst = queues.putIfAbsent(place, fresh) == null;
            queues.getOrDefault(place, fresh).add(turn);
        }
        if (isFirst) {
            Loop.whileTrue(() -> next(place, fresh)).exceptionally(error -> failAll(place, fresh, error));
        }
        return turn.result;
    }

    /** Runs the oldest queued update of a row. Returns false, and removes the queue, if it is empty. */
    private CompletableFuture<Boolean> next(Row place, Queue<Turn<?>> queue) {
        Turn<?> turn;
        synchronized (queues) {
            turn = queue.poll();
            if (turn == null) {
                queues.remove(place);
                return CompletableFuture.completedFuture(false);
            }
        }
        return turn.take();
    }

    private @Nullable Void failAll(Row place, Queue<Turn<?>> queue, Throwable error) {
        synchronized (queues) {
            queues.remove(place);
        }
        queue.forEach(waiting -> waiting.result.completeExceptionally(Failures.cause(error)));
        return null;
    }
}
