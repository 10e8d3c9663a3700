package io.spirula.rgw.stream;

import java.util.concurrent.CompletableFuture;

/** Runs long computations, such as the MD5 of an upload, which would otherwise block the reactor. */
@FunctionalInterface
public interface WorkerPool {
    /** Runs each task inline on the caller's thread. */
    WorkerPool NONE = task -> CompletableFuture.allOf().thenRun(task);

    /** Runs a task on any thread. The future completes on the reactor. */
    CompletableFuture<Void> run(Runnable task);
}
