package io.spirula.rgw.stream;

import io.spirula.common.encoding.Bytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A stream that remembers how it ended: it ends, or fails, in the same way at each later call. */
public abstract class AbstractByteSource implements ByteSource {
    private CompletableFuture<Bytes> last = new CompletableFuture<>();

    /** Returns the next piece, or an empty one at the end. Is not called again after the end or a failure. */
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
