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
 * Runs this gateway's changes of a contended row one after the other. Of the changes that read a row and commit at the
 * same time only one succeeds, so without a queue their work grows with the square of their number.
 */
public final class RowQueues {
    private record Row(String table, Bytes row) {}

    private record Turn<T>(Supplier<CompletableFuture<T>> change, CompletableFuture<T> result) {
        /** Runs the change. Returns true, or fails if the store has failed. */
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

    /** Returns whether the changes of a row take turns at the moment. */
    public boolean hasQueue(Bytes row) {
        synchronized (queues) {
            return !queues.isEmpty() && queues.containsKey(new Row(table, row));
        }
    }

    /**
     * Runs a change after those that were added before. If the store fails for one of them, this one fails as well, so
     * that their deadlines do not add up.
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

    /** Runs the change that has waited longest. Returns false if the queue has ended. */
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
