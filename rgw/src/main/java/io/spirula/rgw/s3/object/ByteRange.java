package io.spirula.rgw.s3.object;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A range of an object's bytes. */
record ByteRange(long from, long length) {
    private static final Pattern HEADER =
            Pattern.compile("\\s*+bytes\\s*+=\\s*+(\\d*)\\s*+-\\s*+(\\d*)\\s*+", Pattern.CASE_INSENSITIVE);
    /** The most digits that always fit in a long. */
    private static final int DIGITS = 18;

    private static final int MAX_CHARS = 256;

    /**
     * Parses the header Range. Returns null if the whole object is to be returned: if the header is malformed or has
     * several ranges, as RFC 9110 allows, and for the last bytes of an empty object.
     *
     * @throws S3Exception with InvalidRange if no byte of the object is in the range
     */
    static @Nullable ByteRange of(String header, long size) {
        Matcher match = HEADER.matcher(header);
        if (header.length() > MAX_CHARS || !match.matches()) {
            return null;
        }
        String first = match.group(1);
        String last = match.group(2);
        if (first.isEmpty()) {
            if (last.isEmpty()) {
                return null;
            }
            long suffix = position(last);
            if (suffix == 0) {
                return outside(size);
            }
            return size == 0 ? null : new ByteRange(Math.max(0, size - suffix), Math.min(suffix, size));
        }
        long from = position(first);
        long to = last.isEmpty() ? size - 1 : Math.min(position(last), size - 1);
        return from >= size || to < from ? outside(size) : new ByteRange(from, to - from + 1);
    }

    /** Parses a byte position, saturating at {@code Long.MAX_VALUE}. Some clients send 2^64-1 for the end. */
    private static long position(String digits) {
        return digits.length() > DIGITS ? Long.MAX_VALUE : Long.parseLong(digits);
    }

    private static ByteRange outside(long size) {
        throw S3Error.INVALID_RANGE
                .exception()
                .with("ActualObjectSize", Long.toString(size))
                .withHeader("content-range", "bytes */" + size);
    }

    /** Returns the value of the header Content-Range. */
    String contentRange(long size) {
        return "bytes " + from + "-" + (from + length - 1) + "/" + size;
    }
}
