package io.spirula.rbd.internal;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** Limits the number of concurrent queries of a pool. Queries get their turns in order. Any thread may use it. */
public final class QueryLimit {
    private static final int RUNNING_MAX = 4;

    private final ArrayDeque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private int running;

    /** Returns a future that completes at the caller's turn. The caller must pass it to {@link #leave} in any case. */
    synchronized CompletableFuture<Boolean> enter() {
        if (running < RUNNING_MAX) {
            running++;
            return CompletableFuture.completedFuture(true);
        }
        waiting.add(new CompletableFuture<>());
        return waiting.getLast();
    }

    /** Ends a turn, or gives up waiting for it. */
    synchronized void leave(CompletableFuture<Boolean> turn) {
        if (!turn.isDone()) {
            waiting.removeIf(other -> other == turn);
        } else if (waiting.isEmpty()) {
            running--;
        } else {
            waiting.remove().complete(true);
        }
    }
}
