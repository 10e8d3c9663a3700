package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Streams a byte range of an object's data from the blobs ({@link BlobRef}) that store it, with read-ahead. */
final class BlobReader extends AbstractByteSource {
    /** The maximum number of read-ahead requests in flight, if the memory budget allows them. */
    private static final int WINDOW = 4;

    /**
     * The maximum size of a read while several users compete for the reactor, because each read is decrypted and
     * checked in one reactor task.
     */
    private static final int STEP_BYTES = 1 << 20;

    private final ObjectDataContext store;
    private final List<BlobRef> blobs;
    private int blob;
    private long offset;
    private long left;
    private boolean abandoned;
    private final Queue<CompletableFuture<Bytes>> ahead = new ArrayDeque<>();
    private StreamBuffers.@Nullable Reservation memory;

    /**
     * Creates a stream of {@code length} bytes from the concatenation of the given blobs.
     *
     * @param from the first byte of the range, counted over all blobs
     */
    BlobReader(ObjectDataContext store, List<BlobRef> all, long from, long length) {
        this.store = store;
        blobs = BlobRef.slice(all, from, length);
        this.left = length;
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        if (abandoned) {
            return CompletableFuture.failedFuture(new IllegalStateException("the stream was closed before its end"));
        }
        readAhead();
        CompletableFuture<Bytes> first = ahead.poll();
        if (first == null) {
            close();
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        return first.thenApply(data -> {
            readAhead();
            return data;
        });
    }

    private void readAhead() {
        if (memory == null) {
            memory = store.memory().download(BlobStore.PIECE_BYTES, left);
        }
        StreamBuffers.Reservation share = memory;
        while (!abandoned && left > 0 && ahead.size() < WINDOW && share.borrow(ahead.size())) {
            ahead.add(read(
                    Math.min(share.pieceBytes(), store.throttle().isContended() ? STEP_BYTES : BlobStore.PIECE_BYTES)));
        }
    }

    @Override
    public void close() {
        if (memory != null) {
            memory.release();
        }
        abandoned |= left > 0 || !ahead.isEmpty();
        while (!ahead.isEmpty()) {
            // The failure of a read ahead does not matter once nobody wants its data.
            Futures.whenDone(
                    ahead.remove().exceptionally(error -> Bytes.EMPTY), (data, error) -> PooledBuffer.discard(data));
        }
    }

    private CompletableFuture<Bytes> read(int maxBytes) {
        BlobRef ref = blobs.get(blob);
        long at = ref.offset() + offset;
        int inPiece = (int) (at % ref.pieceBytes());
        BlobStore place = store.blobs(ref.place());
        int length =
                (int) Math.min(Math.min(left, maxBytes), Math.min(ref.pieceBytes() - inPiece, ref.length() - offset));
        left -= length;
        offset += length;
        if (offset == ref.length()) {
            blob++;
            offset = 0;
        }
        return store.throttle()
                .call(length, () -> place.read(ref.id(), at / ref.pieceBytes(), inPiece, length))
                .thenApply(data -> {
                    if (data.size() != length) {
                        throw new StoreException("blob " + ref.id() + " has " + data.size() + " of " + length
                                + " bytes at offset " + at);
                    }
                    return data;
                });
    }
}
