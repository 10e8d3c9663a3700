package io.spirula.rgw.crypt;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Encrypts a stream. Each piece is one chunk, which is encrypted directly into the reader's buffer if it fits. */
public final class StreamEncryptor extends AbstractByteSource {
    private static final ByteBuffer NO_SPACE = ByteBuffer.allocate(0);

    private final ChunkCipher cipher;
    private final ByteSource source;
    private final Function<Bytes, CompletableFuture<Void>> observer;

    /** The current chunk. It grows, because most objects are short. */
    private ByteBuffer plain = ByteBuffer.allocate(0);

    /** The source's last piece. It is retained while it has {@link #unread} ranges. */
    private Bytes held = Bytes.EMPTY;

    private final Queue<ByteBuffer> unread = new ArrayDeque<>();
    private long chunk;
    private boolean ended;
    private boolean closed;

    /**
     * Creates the encrypted view of a stream.
     *
     * @param observer gets the plaintext of each chunk, which is valid only during the call, and no bytes at the end.
     *     The stream waits for its result.
     */
    public StreamEncryptor(ChunkCipher cipher, ByteSource source, Function<Bytes, CompletableFuture<Void>> observer) {
        this.observer = observer;
        this.cipher = cipher;
        this.source = source;
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        return readInto(NO_SPACE);
    }

    @Override
    protected CompletableFuture<Bytes> readInto(ByteBuffer space) {
        return AsyncLoop.whileTrue(this::fill).thenCompose(x -> {
            CompletableFuture<Void> observed = observer.apply(Bytes.wrap(plain.array(), 0, plain.position()));
            Bytes sealed = seal(space);
            return observed.thenApply(y -> sealed);
        });
    }

    /** Adds bytes to the current chunk, and returns whether more may fit. */
    private CompletableFuture<Boolean> fill() {
        if (closed) {
            release(); // A piece may have arrived since.
            return CompletableFuture.failedFuture(new IllegalStateException("the stream was closed before its end"));
        }
        while (missingBytes() > 0 && !unread.isEmpty()) {
            ByteBuffer range = unread.element();
            int count = Math.min(missingBytes(), range.remaining());
            if (count > plain.remaining()) {
                int capacity = Math.min(ChunkCipher.CHUNK_BYTES, 2 * plain.capacity() + count);
                plain = ByteBuffer.allocate(capacity).put(plain.flip());
            }
            plain.put(range.slice(range.position(), count));
            if (!range.position(range.position() + count).hasRemaining()) {
                unread.remove();
            }
        }
        if (unread.isEmpty()) {
            release();
        }
        if (ended || missingBytes() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        return source.nextInto(plain.slice()).thenApply(piece -> {
            ended = piece.isEmpty();
            held = piece;
            PooledBuffer.retain(piece);
            ScatteredBytes.visit(piece, (view, from, length) -> unread.add(view.slice(from, length)));
            return true;
        });
    }

    private int missingBytes() {
        return ChunkCipher.CHUNK_BYTES - plain.position();
    }

    private Bytes seal(ByteBuffer space) {
        int length = (int) ChunkCipher.sealedLength(plain.position());
        if (length == 0) {
            return Bytes.EMPTY;
        }
        ByteBuffer out =
                length <= space.remaining() ? space.slice(space.position(), length) : ByteBuffer.allocate(length);
        cipher.seal(chunk++, plain.flip(), out);
        plain.clear();
        return ByteSource.viewOf(out.flip());
    }

    private void release() {
        unread.clear();
        PooledBuffer.release(held);
        held = Bytes.EMPTY;
    }

    @Override
    public void close() {
        closed = true;
        release();
        source.close();
    }
}
