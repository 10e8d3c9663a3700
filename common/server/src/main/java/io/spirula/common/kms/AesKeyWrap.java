package io.spirula.common.kms;

import io.spirula.common.encoding.Bytes;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The AES key wrap of RFC 3394, from the JDK. */
public final class AesKeyWrap {
    /** The length of all keys. */
    public static final int KEY_BYTES = 32;

    private AesKeyWrap() {}

    /** Encrypts {@code key} with {@code wrapping}. */
    public static Bytes wrap(byte[] wrapping, byte[] key) {
        try {
            return Bytes.wrap(cipher(Cipher.WRAP_MODE, wrapping).wrap(new SecretKeySpec(key, "AES")));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot wrap a key of " + key.length + " bytes", e);
        }
    }

    /** Decrypts a key. Returns null if another key has wrapped it, or if it is damaged. */
    public static @Nullable Bytes unwrap(byte[] wrapping, Bytes wrapped) {
        try {
            return Bytes.wrap(cipher(Cipher.UNWRAP_MODE, wrapping)
                    .unwrap(wrapped.toArray(), "AES", Cipher.SECRET_KEY)
                    .getEncoded());
        } catch (InvalidKeyException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has the AES key wrap", e);
        }
    }

    private static Cipher cipher(int mode, byte[] wrapping) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AESWrap");
        cipher.init(mode, new SecretKeySpec(wrapping, "AES"));
        return cipher;
    }
}
