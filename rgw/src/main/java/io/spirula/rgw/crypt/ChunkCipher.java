package io.spirula.rgw.crypt;

import io.spirula.common.crypto.AesGcm;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encrypts one stream in chunks of 64 KiB with AES-256-GCM. Each chunk gets a 16-byte authentication tag, which detects
 * corruption and reordering. So a range is read by decrypting only its chunks. Not thread-safe.
 */
public final class ChunkCipher {
    static final int CHUNK_BYTES = 64 << 10;
    static final int TAG_BYTES = AesGcm.TAG_BYTES;
    static final int SEALED_BYTES = CHUNK_BYTES + TAG_BYTES;

    private final AesGcm cipher;

    /**
     * Creates the cipher for one stream.
     *
     * @param secret an AES key that no other stream uses, because the nonces are just the chunk numbers
     */
    ChunkCipher(byte[] secret) {
        cipher = new AesGcm(secret);
    }

    /** Returns the encrypted length of a stream. */
    public static long sealedLength(long length) {
        return length + (length + CHUNK_BYTES - 1) / CHUNK_BYTES * TAG_BYTES;
    }

    /** Encrypts a stream of one chunk. */
    public Bytes seal(Bytes plain) {
        byte[] sealed = new byte[plain.size() + TAG_BYTES];
        seal(0, plain.asReadOnlyBuffer(), ByteBuffer.wrap(sealed));
        return Bytes.wrap(sealed);
    }

    /** Encrypts a chunk, and appends it to {@code out}. All chunks but the last have 64 KiB. */
    void seal(long chunk, ByteBuffer plain, ByteBuffer out) {
        cipher.begin(nonce(chunk), plain.remaining());
        cipher.update(plain, out);
        cipher.finish(out);
    }

    /**
     * Decrypts a stream of one chunk.
     *
     * @throws StoreException if it is damaged
     */
    public Bytes open(Bytes sealed) {
        byte[] plain = new byte[Math.max(0, sealed.size() - TAG_BYTES)];
        open(0, sealed.asReadOnlyBuffer(), ByteBuffer.wrap(plain));
        return Bytes.wrap(plain);
    }

    /**
     * Decrypts a chunk, whose position is 0, and appends it to {@code out}.
     *
     * @throws StoreException if it is damaged; the contents of {@code out} must then not be used
     */
    void open(long chunk, ByteBuffer sealed, ByteBuffer out) {
        int length = sealed.limit() - TAG_BYTES;
        if (length < 0
                || !cipher.decrypt(
                        nonce(chunk),
                        List.of(sealed.slice(0, length)),
                        sealed.slice(length, TAG_BYTES),
                        List.of(out))) {
            throw new StoreException("encrypted data is damaged: chunk " + chunk + " has a wrong authentication tag");
        }
        out.position(out.position() + length);
    }

    private static byte[] nonce(long chunk) {
        return ByteBuffer.allocate(AesGcm.NONCE_BYTES).putLong(4, chunk).array();
    }
}
