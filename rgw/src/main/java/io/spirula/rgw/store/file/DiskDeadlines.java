package io.spirula.rgw.store.file;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Creates the futures of the store. They fail if the disk does not answer in time. */
record DiskDeadlines(Reactor reactor, Duration deadline) {
    /** Returns a future that the caller completes on the reactor. */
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
