package io.spirula.rgw.sync;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Protects one inter-zone request and its response with the key of a system user. Both are encrypted with AES-GCM,
 * because they contain the secret keys of all users, and endpoints need not have TLS. The header is signed on its own,
 * so that the body of an unauthenticated request is never read.
 *
 * @param timeMs the time of the request by the receiver's clock, as far as the sender knows that clock
 * @param length the length of the request's body in bytes
 * @param salt 32 random hexadecimal digits, so that no key encrypts two messages
 */
record RpcEnvelope(String accessKey, long timeMs, int length, String salt) {
    /** The number of bytes by which the encryption lengthens a request. */
    static final int TAG_BYTES = 16;

    /** The prefix of the Authorization header in inter-zone requests. */
    static final String SCHEME = "SPIRULA-SYNC ";

    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final Pattern HEADER =
            Pattern.compile(SCHEME + "((?:[0-9a-f]{2}){1,256}):(-?\\d{1,17}):(\\d{1,9}):([0-9a-f]{32}):[0-9a-f]{64}");

    /** Parses the header Authorization, without verifying it. Returns null if it has another form. */
    static @Nullable RpcEnvelope parse(String header) {
        Matcher parts = HEADER.matcher(header);
        return parts.matches()
                ? new RpcEnvelope(
                        Bytes.ofHex(parts.group(1)).utf8(),
                        Long.parseLong(parts.group(2)),
                        Integer.parseInt(parts.group(3)),
                        parts.group(4))
                : null;
    }

    String header(String secret) {
        String signed = SCHEME + Bytes.of(accessKey).hex() + ":" + timeMs + ":" + length + ":" + salt;
        return signed + ":" + Hmac.hex(hmac(secret, signed));
    }

    boolean isSigned(String header, String secret) {
        return Hmac.same(header, header(secret));
    }

    Bytes sealRequest(String secret, Bytes plain) {
        return crypt(Cipher.ENCRYPT_MODE, secret, "request " + salt, plain);
    }

    Bytes openRequest(String secret, Bytes sealed) {
        return crypt(Cipher.DECRYPT_MODE, secret, "request " + salt, sealed);
    }

    /**
     * Encrypts a response.
     *
     * @param ownSalt a fresh salt, so that the response to a replayed request is encrypted with another key
     */
    Bytes sealResponse(String secret, String ownSalt, Bytes plain) {
        return Bytes.concat(
                List.of(Bytes.ofHex(ownSalt), crypt(Cipher.ENCRYPT_MODE, secret, "response " + salt + ownSalt, plain)));
    }

    Bytes openResponse(String secret, Bytes sealed) {
        Decoder in = new Decoder(sealed);
        return crypt(
                Cipher.DECRYPT_MODE,
                secret,
                "response " + salt + in.raw(SALT_BYTES).hex(),
                in.rest());
    }

    private static Bytes crypt(int mode, String secret, String purpose, Bytes data) {
        if (mode == Cipher.DECRYPT_MODE && data.size() < TAG_BYTES) {
            throw new MalformedInput("an inter-zone message is too short");
        }
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(
                    mode,
                    new SecretKeySpec(hmac(secret, purpose), "AES"),
                    new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
            return Bytes.wrap(cipher.doFinal(data.backingArray(), data.backingOffset(), data.size()));
        } catch (GeneralSecurityException e) {
            throw new MalformedInput("an inter-zone message is corrupt or has the wrong key", e);
        }
    }

    private static byte[] hmac(String secret, String text) {
        return Hmac.sha256(Bytes.of("sync " + secret).toArray(), text);
    }
}
