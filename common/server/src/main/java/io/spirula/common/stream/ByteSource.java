package io.spirula.common.stream;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * An asynchronous, pull-based stream of bytes. The reader requests the next piece after the previous one has arrived,
 * which gives backpressure. Decorators decode, verify and encrypt the bytes.
 */
public interface ByteSource {
    /** A stream without bytes. */
    ByteSource EMPTY = () -> CompletableFuture.completedFuture(Bytes.EMPTY);

    /**
     * Returns the next piece, whose size the source chooses, and an empty piece at the end of the stream and at each
     * call after it. The caller waits for the result before the next call. After a failure, the stream fails again. The
     * caller may return a piece to its {@linkplain PooledBuffer pool}, so the source must not use its buffer again.
     */
    CompletableFuture<Bytes> next();

    /**
     * Returns the next piece like {@link #next}. A source that has to copy its bytes anyway may put them at the
     * position of {@code space}, and return a view of that part. The view is valid as long as the buffer.
     */
    default CompletableFuture<Bytes> nextInto(ByteBuffer space) {
        return next();
    }

    /**
     * Returns a view of this stream that passes the future of each read through {@code step}. The step may inspect the
     * bytes, delay them or fail the read.
     */
    default ByteSource through(UnaryOperator<CompletableFuture<Bytes>> step) {
        ByteSource source = this;
        return new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                return step.apply(source.next());
            }

            @Override
            public CompletableFuture<Bytes> nextInto(ByteBuffer space) {
                return step.apply(source.nextInto(space));
            }

            @Override
            public void close() {
                source.close();
            }
        };
    }

    /** Releases the stream's resources if its reader stops before the end. May be called more than once. */
    default void close() {}

    /** Returns the result of {@link #nextInto} for a filled slice of its space, whose position is 0. */
    static Bytes viewOf(ByteBuffer part) {
        return part.isDirect()
                ? PooledBuffer.wrap(part, null, () -> {})
                : Bytes.wrap(part.array(), part.arrayOffset(), part.remaining());
    }

    /** Returns a stream of one piece. */
    static ByteSource of(Bytes data) {
        return of(data, Bytes.EMPTY);
    }

    /** Returns a stream of two pieces. The first one may be empty only if the second one is. */
    static ByteSource of(Bytes first, Bytes second) {
        return new ByteSource() {
            private Bytes rest = first;
            private Bytes later = second;

            @Override
            public CompletableFuture<Bytes> next() {
                Bytes piece = rest;
                rest = later;
                later = Bytes.EMPTY;
                return CompletableFuture.completedFuture(piece);
            }
        };
    }
}
