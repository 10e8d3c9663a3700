package io.spirula.rgw.stream;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.stream.FutureFailures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps a {@link PooledBuffer} from returning to its pool while an asynchronous step uses it. */
public final class BufferRetention {
    private BufferRetention() {}

    /** Starts a step, and retains {@code data} until the step has succeeded or failed. */
    public static <T> CompletableFuture<T> during(Bytes data, Supplier<CompletableFuture<T>> step) {
        PooledBuffer.retain(data);
        return FutureFailures.attempt(step).whenComplete((unused, ignored) -> PooledBuffer.release(data));
    }
}
