package io.spirula.librados.striper;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects consecutive bytes into blocks, and limits the number of blocks in flight. One thread at a time may use it.
 */
final class WriteBehind {
    /** The bytes that are copied at a time, so that they are still in the CPU cache for their checksum. */
    static final int COPY_BYTES = 256 << 10;

    private static final int FIRST_BUFFER_BYTES = 16 << 10;

    /** The bytes from {@code offset} on. */
    record Block(long offset, Bytes data) {
        long end() {
            return offset + data.size();
        }
    }

    private final StripeLayout layout;
    private final int parallelism;
    private final DataBufferPool pool;
    private final ArrayDeque<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** The pooled buffer of which {@link #buffer} is a view. It is retained until its write has ended. */
    private @Nullable Bytes pooled;

    private long start;
    private int nextBufferBytes = FIRST_BUFFER_BYTES;
    private volatile long acknowledged;

    WriteBehind(StripeLayout layout, int parallelism, DataBufferPool pool) {
        this.pool = pool;
        this.layout = layout;
        this.parallelism = parallelism;
    }

    /** Returns the offset of the next byte. */
    long position() {
        return start + buffer.position();
    }

    /** Continues at another offset. The buffer must be empty. */
    void position(long offset) {
        start = offset;
        discard();
        nextBufferBytes = FIRST_BUFFER_BYTES;
    }

    /** Drops the buffered bytes. */
    void discard() {
        if (pooled != null) {
            PooledBuffer.release(pooled);
            pooled = null;
        }
        buffer = ByteBuffer.allocate(0);
    }

    /** Returns the end of the last block that is durable together with all earlier ones. */
    long acknowledged() {
        return acknowledged;
    }

    boolean isEmpty() {
        return buffer.position() == 0;
    }

    boolean isFull() {
        return buffer.position() == layout.blockBytes(start);
    }

    /** Returns the buffer for the next bytes. It has space unless the block is full, and grows as it is filled. */
    ByteBuffer space() {
        if (pooled != null) {
            PooledBuffer.filled(pooled, buffer.position());
        }
        if (!buffer.hasRemaining() && !isFull()) {
            int bytes = Math.min(nextBufferBytes, layout.blockBytes(start));
            pooled = isEmpty() && nextBufferBytes == StripedParts.BLOCK_BYTES ? pool.acquire(bytes) : null;
            if (pooled != null) {
                PooledBuffer.retain(pooled);
            }
            buffer = pooled != null
                    ? PooledBuffer.view(pooled)
                    : ByteBuffer.allocate(bytes).put(buffer.flip());
            nextBufferBytes = Math.min(4 * nextBufferBytes, StripedParts.BLOCK_BYTES);
        }
        return buffer;
    }

    /** Moves bytes from {@code source} to the buffer, until the source is empty or the block is full. */
    void put(ByteBuffer source) {
        while (source.hasRemaining() && !isFull()) {
            int length = Math.min(Math.min(source.remaining(), COPY_BYTES), space().remaining());
            buffer.put(source.slice(source.position(), length));
            source.position(source.position() + length);
        }
    }

    /** Returns the buffered bytes, and begins the next block. */
    Block take() {
        if (isEmpty()) {
            discard();
        }
        Bytes whole = pooled != null ? pooled : Bytes.wrap(buffer.array());
        Block block = new Block(start, whole.slice(0, buffer.position()));
        pooled = null;
        start = block.end();
        buffer = ByteBuffer.allocate(0);
        return block;
    }

    /**
     * Adds the write of a block. The future completes when another block may be sent, or fails with an earlier write.
     */
    CompletableFuture<Void> sent(Block block, CompletableFuture<Void> write) {
        long end = block.end();
        inFlight.add(write.whenComplete((v, error) -> PooledBuffer.release(block.data()))
                .thenApply(v -> end));
        return awaitAllBut(parallelism - 1);
    }

    /** Completes when all writes are durable. Fails with the first one that has failed, also in later calls. */
    CompletableFuture<Void> drain() {
        return awaitAllBut(0);
    }

    /** Completes when all writes have ended in any way. */
    CompletableFuture<Void> settle() {
        return StripedParts.settled(Futures.all(inFlight));
    }

    private CompletableFuture<Void> awaitAllBut(int most) {
        while (!inFlight.isEmpty() && inFlight.getFirst().state() == CompletableFuture.State.SUCCESS) {
            acknowledged = inFlight.removeFirst().resultNow();
        }
        return inFlight.size() <= most
                ? StripedParts.nothing()
                : inFlight.getFirst().thenCompose(end -> awaitAllBut(most));
    }
}
