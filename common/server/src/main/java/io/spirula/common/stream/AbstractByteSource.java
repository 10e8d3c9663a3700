package io.spirula.common.stream;

import io.spirula.common.encoding.Bytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A base class for byte streams that repeats the end of the stream, or its failure, at each later call. */
public abstract class AbstractByteSource implements ByteSource {
    private CompletableFuture<Bytes> last = new CompletableFuture<>();

    /**
     * Reads the next piece of the stream, or an empty one at its end. Is not called again after the end or a failure.
     */
    protected abstract CompletableFuture<Bytes> read();

    /** Returns the next piece like {@link #read}, and may put it into {@code space}. */
    protected CompletableFuture<Bytes> readInto(ByteBuffer space) {
        return read();
    }

    @Override
    public final CompletableFuture<Bytes> next() {
        if (!hasEnded()) {
            last = read();
        }
        return last;
    }

    @Override
    public final CompletableFuture<Bytes> nextInto(ByteBuffer space) {
        if (!hasEnded()) {
            last = readInto(space);
        }
        return last;
    }

    private boolean hasEnded() {
        return last.isDone()
                && (last.isCompletedExceptionally() || last.resultNow().isEmpty());
    }
}
