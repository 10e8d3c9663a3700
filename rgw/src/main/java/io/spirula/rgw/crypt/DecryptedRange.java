package io.spirula.rgw.crypt;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A range of an encrypted stream, decrypted. */
public final class DecryptedRange implements ByteSource {
    /** Reads a range of encrypted bytes. */
    public interface CiphertextReader {
        ByteSource read(long from, long length);
    }

    private final ChunkCipher cipher;
    private final ByteSource sealed;
    private long chunk;
    private long sealedLeft;
    private int skip;
    private long left;
    private Bytes rest = Bytes.EMPTY;

    /**
     * Creates a stream of {@code length} plaintext bytes, starting at offset {@code from}.
     *
     * @param size the length of the whole decrypted stream
     * @param from the first byte of the range
     */
    public DecryptedRange(ChunkCipher cipher, CiphertextReader reader, long size, long from, long length) {
        this.cipher = cipher;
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
    public CompletableFuture<Bytes> next() {
        return left == 0
                ? CompletableFuture.completedFuture(Bytes.EMPTY)
                : sealed.next().thenCompose(piece -> {
                    if (piece.isEmpty()) {
                        throw new StoreException("encrypted data ends " + sealedLeft + " bytes too early");
                    }
                    Bytes data = open(piece);
                    return data.isEmpty() ? next() : CompletableFuture.completedFuture(data);
                });
    }

    /**
     * Appends ciphertext, decrypts the chunks that are now complete, and returns their bytes within the requested
     * range.
     */
    private Bytes open(Bytes piece) {
        sealedLeft -= piece.size();
        Bytes all = rest.isEmpty() ? piece : Bytes.concat(List.of(rest, piece));
        int complete = sealedLeft == 0 ? all.size() : all.size() - all.size() % ChunkCipher.SEALED_BYTES;
        rest = all.slice(complete, all.size() - complete);
        if (complete == 0) {
            return Bytes.EMPTY;
        }
        Bytes data = cipher.open(chunk, all.slice(0, complete));
        chunk += complete / ChunkCipher.SEALED_BYTES;
        Bytes wanted = data.slice(skip, (int) Math.min(left, data.size() - skip));
        skip = 0;
        left -= wanted.size();
        return wanted;
    }

    @Override
    public void close() {
        sealed.close();
    }
}
