package io.spirula.rgw.store.file;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Creates the futures for the file store's disk operations. Each fails if its operation times out. */
record DiskIoTimeouts(Reactor reactor, Duration deadline) {
    /** Returns a future that fails at the deadline unless the caller has completed it on the reactor. */
    <T> CompletableFuture<T> begin() {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Reactor.Timer timer = reactor.schedule(
                deadline,
                () -> answer.completeExceptionally(
                        new StoreException("the disk has not answered within " + deadline.toSeconds() + " s")));
        Futures.whenDone(answer, (result, error) -> timer.cancel());
        return answer;
    }
}
