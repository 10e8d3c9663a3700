package io.spirula.rgw.crypt;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts one stream in chunks of 64 KiB with AES-256-GCM. Each chunk gets a 16-byte authentication tag, which detects
 * corruption and reordering. So a range is read by decrypting only its chunks. Not thread-safe.
 */
public final class ChunkCipher {
    static final int CHUNK_BYTES = 64 << 10;
    private static final int TAG_BYTES = 16;
    static final int SEALED_BYTES = CHUNK_BYTES + TAG_BYTES;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;
    private final Cipher cipher;

    /**
     * Creates the cipher for one stream.
     *
     * @param secret an AES key that no other stream uses, because the nonces are just the chunk numbers
     */
    ChunkCipher(byte[] secret) {
        this.key = new SecretKeySpec(secret, "AES");
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }

    /** Returns the encrypted length of a stream. */
    public static long sealedLength(long length) {
        return length + (length + CHUNK_BYTES - 1) / CHUNK_BYTES * TAG_BYTES;
    }

    /** Encrypts a chunk to {@code out}. All chunks but the last have 64 KiB. */
    void seal(long chunk, byte[] data, int length, byte[] out, int at) {
        try {
            init(Cipher.ENCRYPT_MODE, chunk);
            cipher.doFinal(data, 0, length, out, at);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // cannot fail with a valid key
        }
    }

    /** Decrypts consecutive chunks. Fails with a {@link StoreException} if one of them is damaged. */
    public Bytes open(long firstChunk, Bytes sealed) {
        int chunks = (sealed.size() + SEALED_BYTES - 1) / SEALED_BYTES;
        byte[] out = new byte[Math.max(0, sealed.size() - chunks * TAG_BYTES)];
        int written = 0;
        try {
            for (int i = 0; i < chunks; i++) {
                int from = i * SEALED_BYTES;
                init(Cipher.DECRYPT_MODE, firstChunk + i);
                written += cipher.doFinal(
                        sealed.backingArray(),
                        sealed.backingOffset() + from,
                        Math.min(SEALED_BYTES, sealed.size() - from),
                        out,
                        written);
            }
            return Bytes.wrap(out);
        } catch (GeneralSecurityException e) {
            throw new StoreException("encrypted data is damaged: " + e.getMessage());
        }
    }

    private void init(int mode, long chunk) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(4, chunk).array();
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * 8, nonce));
    }
}
