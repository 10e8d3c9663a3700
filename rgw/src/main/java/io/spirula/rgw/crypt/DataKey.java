package io.spirula.rgw.crypt;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.AesKeyWrap;
import org.jspecify.annotations.Nullable;

/**
 * A 256-bit AES key for server-side encryption. It encrypts either the data of one object version or, as a master key,
 * other keys.
 */
public final class DataKey {
    /** The length of a key. */
    public static final int BYTES = 32;

    private final byte[] secret;

    /**
     * Creates an AES key from its raw bytes.
     *
     * @throws IllegalArgumentException if the key does not have 32 bytes
     */
    public DataKey(Bytes secret) {
        if (secret.size() != BYTES) {
            throw new IllegalArgumentException("a key has " + BYTES + " bytes and not " + secret.size());
        }
        this.secret = secret.toArray();
    }

    /**
     * Returns the cipher for one stream of data.
     *
     * @param salt a text in ASCII that differs between all streams that this key encrypts
     */
    public ChunkCipher cipher(String salt) {
        return new ChunkCipher(Hmac.sha256(secret, salt));
    }

    /** Derives an independent key for a purpose in ASCII, with HMAC-SHA256. */
    public DataKey derive(String purpose) {
        return new DataKey(Bytes.wrap(Hmac.sha256(secret, purpose)));
    }

    /** Encrypts another key with this one, as RFC 3394 describes it. */
    public Bytes wrap(DataKey other) {
        return AesKeyWrap.wrap(secret, other.secret);
    }

    /** Decrypts a key that {@link #wrap} has encrypted. Returns null if it was another key that encrypted it. */
    public @Nullable DataKey unwrap(Bytes wrapped) {
        Bytes key = AesKeyWrap.unwrap(secret, wrapped);
        return key == null ? null : new DataKey(key);
    }

    /** Returns a text without the key, so that no secret gets into a log. */
    @Override
    public String toString() {
        return "key";
    }
}
