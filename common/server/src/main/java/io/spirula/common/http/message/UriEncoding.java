package io.spirula.common.http.message;

import io.spirula.common.encoding.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiConsumer;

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

    /** Passes the names and values of a query or a form, still encoded. A missing value is empty. */
    public static void forEachParameter(String query, BiConsumer<String, String> action) {
        for (String part : query.split("&")) {
            if (!part.isEmpty()) {
                int equals = part.indexOf('=');
                action.accept(
                        equals < 0 ? part : part.substring(0, equals), equals < 0 ? "" : part.substring(equals + 1));
            }
        }
    }

    /** Returns the {@link #decoded} bytes as text, with replacement characters for those that are no UTF-8. */
    public static String decode(String text, boolean plusIsSpace) {
        return new String(decoded(text, plusIsSpace), StandardCharsets.UTF_8);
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

    /**
     * Returns the bytes that a text stands for.
     *
     * @param plusIsSpace whether a plus sign stands for a space, as it does in queries
     * @throws IllegalArgumentException if an escape is malformed
     */
    public static byte[] decoded(String text, boolean plusIsSpace) {
        byte[] in = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        for (int i = 0; i < in.length; i++) {
            if (in[i] == '%') {
                int high = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
                int low = i + 2 < in.length ? Character.digit(in[i + 2], 16) : -1;
                if (high < 0 || low < 0) {
                    throw new IllegalArgumentException("a percent sign must be followed by two hexadecimal digits");
                }
                in[length++] = (byte) (high << 4 | low);
                i += 2;
            } else {
                in[length++] = in[i] == '+' && plusIsSpace ? (byte) ' ' : in[i];
            }
        }
        return Arrays.copyOf(in, length);
    }
}
