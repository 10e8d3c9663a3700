package io.spirula.rgw.crypt;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.store.StoreException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A range of an encrypted stream, decrypted. */
public final class DecryptedRange extends AbstractByteSource {
    /** Reads a range of encrypted bytes. */
    public interface CiphertextReader {
        ByteSource read(long from, long length);
    }

    private final ChunkCipher cipher;
    private final ByteSource sealed;
    private final DataBufferPool buffers;
    private long chunk;
    private long sealedLeft;
    private int skip;
    private long left;

    /** The start of a chunk that continues in the next range of ciphertext. */
    private ByteBuffer partial = ByteBuffer.allocate(0);

    /**
     * Creates a stream of {@code length} plaintext bytes, starting at offset {@code from}.
     *
     * @param size the length of the whole decrypted stream
     * @param from the first byte of the range
     */
    public DecryptedRange(
            ChunkCipher cipher, DataBufferPool buffers, CiphertextReader reader, long size, long from, long length) {
        this.cipher = cipher;
        this.buffers = buffers;
        this.chunk = from / ChunkCipher.CHUNK_BYTES;
        this.skip = (int) (from % ChunkCipher.CHUNK_BYTES);
        this.left = length;
        long chunksEnd = (from + length + ChunkCipher.CHUNK_BYTES - 1) / ChunkCipher.CHUNK_BYTES;
        long sealedFrom = chunk * ChunkCipher.SEALED_BYTES;
        this.sealedLeft = length == 0
                ? 0
                : Math.min(chunksEnd * ChunkCipher.SEALED_BYTES, ChunkCipher.sealedLength(size)) - sealedFrom;
        this.sealed = reader.read(sealedFrom, sealedLeft);
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        return left == 0
                ? CompletableFuture.completedFuture(Bytes.EMPTY)
                : sealed.next().thenCompose(piece -> {
                    if (piece.isEmpty()) {
                        throw new StoreException("encrypted data ends " + sealedLeft + " bytes too early");
                    }
                    Bytes data = open(piece);
                    return data.isEmpty() ? read() : CompletableFuture.completedFuture(data);
                });
    }

    /**
     * Appends ciphertext, decrypts the chunks that are now complete, and returns their bytes within the requested
     * range.
     */
    private Bytes open(Bytes piece) {
        if (piece.size() > sealedLeft) {
            throw new StoreException("encrypted data is longer than its range");
        }
        int arrived = partial.position() + piece.size();
        int complete = piece.size() == sealedLeft ? arrived : arrived - arrived % ChunkCipher.SEALED_BYTES;
        int length = complete - Math.ceilDiv(complete, ChunkCipher.SEALED_BYTES) * ChunkCipher.TAG_BYTES;
        Bytes pooled = buffers.acquire(length);
        Bytes data = pooled != null ? pooled : Bytes.zeros(length);
        ByteBuffer out = PooledBuffer.view(data);
        PooledBuffer.retain(piece);
        try {
            ScatteredBytes.visit(piece, (view, from, count) -> open(view, from, from + count, out));
        } catch (StoreException e) {
            PooledBuffer.discard(data);
            throw e;
        } finally {
            PooledBuffer.release(piece);
        }
        if (data.isEmpty()) {
            return data;
        }
        Bytes wanted = data.slice(skip, (int) Math.min(left, data.size() - skip));
        skip = 0;
        left -= wanted.size();
        return wanted;
    }

    private void open(ByteBuffer view, int from, int end, ByteBuffer out) {
        for (int at = from; at < end; ) {
            int chunkBytes = (int) Math.min(ChunkCipher.SEALED_BYTES, partial.position() + sealedLeft);
            int count = Math.min(end - at, chunkBytes - partial.position());
            ByteBuffer range = view.slice(at, count);
            at += count;
            sealedLeft -= count;
            if (count == chunkBytes) {
                cipher.open(chunk++, range, out);
                continue;
            }
            if (partial.capacity() < chunkBytes) {
                partial = ByteBuffer.allocate(chunkBytes);
            }
            if (partial.put(range).position() == chunkBytes) {
                cipher.open(chunk++, partial.flip(), out);
                partial.clear();
            }
        }
    }

    @Override
    public void close() {
        sealed.close();
    }
}
