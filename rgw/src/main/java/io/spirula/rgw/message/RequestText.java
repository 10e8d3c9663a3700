package io.spirula.rgw.message;

import io.spirula.common.http.message.UriEncoding;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Decodes the texts of requests, and refuses malformed ones with the errors of S3. */
public final class RequestText {
    private RequestText() {}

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
        try {
            return utf8(UriEncoding.decoded(text, plusIsSpace), S3Error.INVALID_URI::exception);
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_URI.exception();
        }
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
}
