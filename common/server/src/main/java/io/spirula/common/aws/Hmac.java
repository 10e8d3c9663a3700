package io.spirula.common.aws;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions that signatures and derived keys are made with. */
public final class Hmac {
    /** An instance for each thread, because creating one costs more than signing a request. */
    private static final ThreadLocal<Mac> SHA256 = ThreadLocal.withInitial(() -> newMac("HmacSHA256"));

    private Hmac() {}

    private static Mac newMac(String algorithm) {
        try {
            return Mac.getInstance(algorithm);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the HMAC-SHA256 of a text, which is encoded as ISO-8859-1. */
    public static byte[] sha256(byte[] key, String text) {
        return mac(SHA256.get(), key, text.getBytes(StandardCharsets.ISO_8859_1));
    }

    public static byte[] sha1(String key, String text) {
        return mac(
                newMac("HmacSHA1"), key.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static byte[] mac(Mac mac, byte[] key, byte[] text) {
        try {
            // An empty key is the same as one zero byte, which the JDK takes.
            mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, mac.getAlgorithm()));
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the SHA-256 of a text in lower-case hexadecimal digits. */
    public static String hash(String text) {
        return hash(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the SHA-256 of some bytes in lower-case hexadecimal digits. */
    public static String hash(byte[] bytes) {
        try {
            return hex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /** Compares two signatures in a time that does not depend on where they differ. */
    public static boolean same(String expected, String given) {
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
}
