package io.spirula.common.http.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response.
 *
 * @param length the body's length in bytes; -1 if it is not known, which sends the body in chunks
 */
public record Response(int status, Headers headers, ByteSource body, long length) {
    /** The status of a response that is never sent: the connection is closed instead. */
    public static final int NO_ANSWER = 0;

    /** Returns a response without a body. */
    public static Response of(int status) {
        return new Response(status, new Headers(), ByteSource.EMPTY, 0);
    }

    /** Returns a response with a short body. */
    public static Response of(int status, String contentType, Bytes body) {
        return new Response(status, new Headers().set("content-type", contentType), ByteSource.of(body), body.size());
    }

    /** Sets a header and returns this response. */
    public Response with(String header, String value) {
        headers.set(header, value);
        return this;
    }

    /** Sets a header unless the value is null, and returns this response. */
    public Response withOptional(String header, @Nullable String value) {
        return value == null ? this : with(header, value);
    }
}
