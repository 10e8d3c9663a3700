package io.spirula.rgw.checksum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.ByteSource;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Wraps a stream, passes each buffer to an observer, and runs a check at the end of the stream. If either throws, that
 * read fails. The data is verified only once the reader has reached the end.
 */
public final class VerifyingByteSource extends AbstractByteSource {
    private final ByteSource in;
    private final Consumer<Bytes> observer;
    private final Runnable check;

    public VerifyingByteSource(ByteSource in, Consumer<Bytes> observer, Runnable check) {
        this.in = in;
        this.observer = observer;
        this.check = check;
    }

    /**
     * Returns a stream whose size is checked. Both checks throw to fail the stream.
     *
     * @param soFar gets the number of bytes so far with each piece
     * @param atEnd gets the size of the whole stream
     */
    public static ByteSource ofSize(ByteSource in, LongConsumer soFar, LongConsumer atEnd) {
        ByteCount count = new ByteCount();
        return new VerifyingByteSource(in, piece -> soFar.accept(count.add(piece)), () -> atEnd.accept(count.total));
    }

    private static final class ByteCount {
        private long total;

        long add(Bytes piece) {
            total += piece.size();
            return total;
        }
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        return in.next().thenApply(this::observe);
    }

    @Override
    protected CompletableFuture<Bytes> readInto(ByteBuffer space) {
        return in.nextInto(space).thenApply(this::observe);
    }

    private Bytes observe(Bytes piece) {
        if (piece.isEmpty()) {
            check.run();
        } else {
            observer.accept(piece);
        }
        return piece;
    }

    @Override
    public void close() {
        in.close();
    }
}
