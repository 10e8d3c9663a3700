package io.spirula.rgw.message;

import io.spirula.common.encoding.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;

/** Percent encoding of URIs, as RFC 3986 defines it and as signatures need it. */
public final class UriEncoding {
    private static final String HEX = "0123456789ABCDEF";

    /** Whether an ASCII character is unreserved and so is not percent-encoded. */
    private static final boolean[] PLAIN = new boolean[128];

    static {
        for (int c = 0; c < PLAIN.length; c++) {
            PLAIN[c] = Character.isLetterOrDigit(c) || "-._~".indexOf(c) >= 0;
        }
    }

    private UriEncoding() {}

    /** Encodes all bytes of the UTF-8 text but letters, digits and {@code - . _ ~}. */
    public static String encode(String text) {
        return encode(text.getBytes(StandardCharsets.UTF_8), false);
    }

    /** Encodes all bytes but letters, digits and {@code - . _ ~}. */
    public static String encode(Bytes text) {
        return encode(text.toArray(), false);
    }

    /** Encodes like {@link #encode}, and leaves slashes as they are. */
    public static String encodePath(String path) {
        return encode(path.getBytes(StandardCharsets.UTF_8), true);
    }

    private static boolean isPlain(int c, boolean keepSlashes) {
        return c < PLAIN.length && PLAIN[c] || c == '/' && keepSlashes;
    }

    private static String normal(String encoded, boolean isPath) {
        for (int i = 0; i < encoded.length(); i++) {
            if (!isPlain(encoded.charAt(i), isPath)) {
                return encode(decoded(encoded, !isPath), isPath);
            }
        }
        return encoded;
    }

    private static String encode(byte[] bytes, boolean keepSlashes) {
        StringBuilder out = new StringBuilder(bytes.length + 16);
        for (byte b : bytes) {
            int c = b & 0xff;
            if (isPlain(c, keepSlashes)) {
                out.append((char) c);
            } else {
                out.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            }
        }
        return out.toString();
    }

    /**
     * Decodes percent encoding.
     *
     * @param plusIsSpace whether a plus sign stands for a space, as it does in queries
     * @throws S3Exception with InvalidURI if an escape is malformed, or the bytes are no UTF-8
     */
    public static String decode(String text, boolean plusIsSpace) {
        if (text.indexOf('%') < 0 && (!plusIsSpace || text.indexOf('+') < 0)) {
            return text;
        }
        return utf8(decoded(text, plusIsSpace), S3Error.INVALID_URI::exception);
    }

    /**
     * Decodes UTF-8 strictly, because replacing invalid bytes would make different names equal.
     *
     * @throws S3Exception the one that {@code error} supplies, if the bytes are not valid UTF-8
     */
    public static String utf8(byte[] bytes, Supplier<S3Exception> error) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw error.get();
        }
    }

    /** Percent-encodes the non-ASCII bytes of a raw URI, given with one character per received byte. */
    public static String toAscii(String uri) {
        int first = 0;
        while (first < uri.length() && uri.charAt(first) < 0x80) {
            first++;
        }
        if (first == uri.length()) {
            return uri;
        }
        StringBuilder out = new StringBuilder();
        uri.chars().forEach(c -> out.append(c < 0x80 ? Character.toString(c) : encode(new byte[] {(byte) c}, false)));
        return out.toString();
    }

    /**
     * Normalizes a percent-encoded path to the form that {@link #encodePath} produces, whichever characters the client
     * chose to escape. Bytes that are not valid UTF-8 are preserved.
     */
    public static String normalPath(String encoded) {
        return normal(encoded, true);
    }

    /** Returns the encoded name or value of a query's parameter in the one form that {@link #encode} gives it. */
    public static String normalParameter(String encoded) {
        return normal(encoded, false);
    }

    private static byte[] decoded(String text, boolean plusIsSpace) {
        byte[] in = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        for (int i = 0; i < in.length; i++) {
            if (in[i] == '%') {
                int high = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
                int low = i + 2 < in.length ? Character.digit(in[i + 2], 16) : -1;
                S3Error.INVALID_URI.throwIf(high < 0 || low < 0);
                in[length++] = (byte) (high << 4 | low);
                i += 2;
            } else {
                in[length++] = in[i] == '+' && plusIsSpace ? (byte) ' ' : in[i];
            }
        }
        return Arrays.copyOf(in, length);
    }
}
