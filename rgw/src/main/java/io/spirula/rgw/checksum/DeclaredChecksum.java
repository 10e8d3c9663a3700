package io.spirula.rgw.checksum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The checksum that a request declares for its body.
 *
 * @param value the checksum; null if it follows the body as a trailer
 */
public record DeclaredChecksum(
        ChecksumAlgorithm algorithm, @Nullable Bytes value) {
    private static final String PREFIX = "x-amz-checksum-";
    private static final String SDK_ALGORITHM = "x-amz-sdk-checksum-algorithm";
    /** The x-amz-checksum-* headers that do not contain a checksum value. */
    private static final Set<String> SETTINGS = Set.of(PREFIX + "algorithm", PREFIX + "type", PREFIX + "mode");

    /**
     * Returns the checksum that the headers declare, or null if they declare none.
     *
     * @throws S3Exception with InvalidRequest if the headers are malformed or contradict each other
     */
    public static @Nullable DeclaredChecksum of(Headers headers) {
        DeclaredChecksum found = null;
        for (String name : headers.names()) {
            if (name.startsWith(PREFIX) && !SETTINGS.contains(name)) {
                ChecksumAlgorithm algorithm = ChecksumAlgorithm.named(name.substring(PREFIX.length()));
                if (algorithm == null) {
                    throw invalid("The algorithm type you specified in " + name + " header is invalid.");
                }
                for (String value : headers.all(name)) {
                    found = only(found, new DeclaredChecksum(algorithm, value(algorithm, value)));
                }
            }
        }
        for (String list : headers.all("x-amz-trailer")) {
            for (String name : list.toLowerCase(Locale.ROOT).split(",", -1)) {
                String trailer = name.strip();
                ChecksumAlgorithm algorithm =
                        trailer.startsWith(PREFIX) ? ChecksumAlgorithm.named(trailer.substring(PREFIX.length())) : null;
                if (algorithm == null) {
                    throw invalid("The value specified in the x-amz-trailer header is not supported");
                }
                found = only(found, new DeclaredChecksum(algorithm, null));
            }
        }
        checkSdkAlgorithm(headers.get(SDK_ALGORITHM), found);
        return found;
    }

    private static DeclaredChecksum only(@Nullable DeclaredChecksum before, DeclaredChecksum next) {
        if (before != null) {
            throw invalid("Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");
        }
        return next;
    }

    private static void checkSdkAlgorithm(@Nullable String name, @Nullable DeclaredChecksum found) {
        if (name == null) {
            return;
        }
        ChecksumAlgorithm algorithm = ChecksumAlgorithm.named(name);
        if (algorithm == null) {
            throw invalid("Checksum algorithm provided is unsupported. Please try again with any of the valid types: "
                    + List.of(ChecksumAlgorithm.values()));
        }
        if (found == null) {
            throw invalid(SDK_ALGORITHM
                    + " specified, but no corresponding x-amz-checksum-* or x-amz-trailer headers were found.");
        }
        if (found.algorithm != algorithm) {
            throw invalid("Value for " + SDK_ALGORITHM + " header is invalid.");
        }
    }

    /** Decodes the value of a checksum's header or trailer. */
    static Bytes value(ChecksumAlgorithm algorithm, String base64) {
        Bytes value = decoded(base64, algorithm.size());
        return S3Error.BAD_DIGEST.throwIfNull(value, "Value for %s header is invalid.", algorithm.header());
    }

    /** Returns the bytes that base64 stands for; null if it is malformed or has not {@code size} bytes. */
    public static @Nullable Bytes decoded(String base64, int size) {
        try {
            byte[] bytes = Base64.getDecoder().decode(base64.strip());
            return bytes.length == size ? Bytes.wrap(bytes) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static S3Exception invalid(String message) {
        return S3Error.INVALID_REQUEST.exception(message);
    }
}
