package io.spirula.common.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The encryption {@code aes256-cts-hmac-sha384-192} of RFC 8009, for one key and one usage number. A message consists
 * of a random block (the confounder) and the data, both encrypted, and of a checksum of that ciphertext.
 */
final class Aes256kCipher {
    private static final int BLOCK_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int CHECKSUM_BYTES = 24;

    private final byte[] encryptionKey;
    private final byte[] integrityKey;

    Aes256kCipher(Bytes secret, int usage) {
        encryptionKey = derive(secret, usage, (byte) 0xaa, KEY_BYTES);
        integrityKey = derive(secret, usage, (byte) 0x55, CHECKSUM_BYTES);
    }

    /**
     * Derives a key for one purpose, such as encryption or checksums, from the secret and the usage number. Source:
     * KDF-HMAC-SHA2 in section 3 of RFC 8009.
     */
    private static byte[] derive(Bytes secret, int usage, byte purpose, int lengthBytes) {
        ByteBuffer input = ByteBuffer.allocate(14);
        input.putInt(1).putInt(usage).put(purpose).put((byte) 0).putInt(lengthBytes * Byte.SIZE);
        return Arrays.copyOf(hmac(secret.toArray()).doFinal(input.array()), lengthBytes);
    }

    Bytes encrypt(Bytes plain, RandomGenerator random) {
        byte[] confounder = new byte[BLOCK_BYTES];
        random.nextBytes(confounder);
        byte[] ciphertext = crypt(
                Cipher.ENCRYPT_MODE,
                new Encoder().raw(confounder).raw(plain).toBytes().toArray());
        return new Encoder().raw(ciphertext).raw(checksum(ciphertext)).toBytes();
    }

    /**
     * Checks and decrypts a message.
     *
     * @throws MalformedInput if it was encrypted with another key or for another usage, or has been altered
     */
    Bytes decrypt(Bytes message) {
        int length = message.size() - CHECKSUM_BYTES;
        if (length < BLOCK_BYTES) {
            throw new MalformedInput("an encrypted message of only " + message.size() + " bytes");
        }
        byte[] ciphertext = message.slice(0, length).toArray();
        if (!MessageDigest.isEqual(
                checksum(ciphertext), message.slice(length, CHECKSUM_BYTES).toArray())) {
            throw new MalformedInput("encrypted with another key, or damaged");
        }
        return Bytes.wrap(crypt(Cipher.DECRYPT_MODE, ciphertext)).slice(BLOCK_BYTES, length - BLOCK_BYTES);
    }

    private byte[] checksum(byte[] ciphertext) {
        Mac mac = hmac(integrityKey);
        mac.update(new byte[BLOCK_BYTES]); // The checksum covers the initialization vector, which is zero.
        return Arrays.copyOf(mac.doFinal(ciphertext), CHECKSUM_BYTES);
    }

    private byte[] crypt(int mode, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTS/NoPadding");
            cipher.init(mode, new SecretKeySpec(encryptionKey, "AES"), new IvParameterSpec(new byte[BLOCK_BYTES]));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-256 with ciphertext stealing", e);
        }
    }

    private static Mac hmac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA384");
            mac.init(new SecretKeySpec(key, "HmacSHA384"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no HMAC-SHA384", e);
        }
    }
}
