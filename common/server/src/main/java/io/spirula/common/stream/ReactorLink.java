package io.spirula.common.stream;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A link through which code on one reactor uses state of another one. Tasks and calls arrive in the order in which they
 * were made.
 *
 * @param here the caller's reactor
 * @param there the reactor that owns the state
 */
public record ReactorLink(Executor here, Executor there) {
    /** The link of a reactor to itself, which runs everything at once. */
    public static final ReactorLink NONE = new ReactorLink(Runnable::run, Runnable::run);

    /** Runs a task on the other reactor. */
    public void execute(Runnable task) {
        there.execute(task);
    }

    /** Starts a step on the other reactor. The returned future completes on the caller's. */
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        there.execute(() -> Futures.whenDone(
                FutureFailures.attempt(step),
                (value, error) -> here.execute(() -> FutureFailures.settle(result, value, error))));
        return result;
    }

    /** Returns a view for the caller's reactor of a stream that belongs to the other one. */
    public ByteSource view(ByteSource source) {
        return new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                return call(source::next);
            }

            @Override
            public void close() {
                execute(source::close);
            }
        };
    }

    public ReactorLink reversed() {
        return new ReactorLink(there, here);
    }
}
