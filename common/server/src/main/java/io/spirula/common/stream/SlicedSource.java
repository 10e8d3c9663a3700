package io.spirula.common.stream;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;

/** A stream of unpooled pieces, for a reader that limits their size. */
public final class SlicedSource implements ByteSource {
    private final ByteSource source;
    private final int pieceBytesMax;
    private final Runnable onClose;
    private Bytes rest = Bytes.EMPTY;

    /** Creates a view of a source, which it leaves to {@code onClose} to close. */
    public SlicedSource(ByteSource source, int pieceBytesMax, Runnable onClose) {
        this.source = source;
        this.pieceBytesMax = pieceBytesMax;
        this.onClose = onClose;
    }

    @Override
    public CompletableFuture<Bytes> next() {
        return next(pieceBytesMax);
    }

    /** Returns the next piece like {@link #next()}, with another positive limit. */
    public CompletableFuture<Bytes> next(int maxBytes) {
        return (rest.isEmpty() ? source.next() : CompletableFuture.completedFuture(rest)).thenApply(piece -> {
            int size = Math.min(piece.size(), maxBytes);
            rest = piece.slice(size, piece.size() - size);
            return piece.slice(0, size);
        });
    }

    @Override
    public void close() {
        onClose.run();
    }
}
