package io.spirula.common.admin.http;

import io.spirula.common.command.Json;
import io.spirula.common.stream.ByteSource;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A response of a {@link BlockingHttpPort}.
 *
 * @param stream a body of any size in place of {@code body}, or null. The server reads it as fast as the client takes
 *     it, and closes it. It must not block. Its length is the header Content-Length, if there is one.
 */
public record HttpServerResponse(
        int status,
        Map<String, String> headers,
        byte[] body,
        @Nullable ByteSource stream) {
    /** Creates a response whose body is in memory. */
    public HttpServerResponse(int status, Map<String, String> headers, byte[] body) {
        this(status, headers, body, null);
    }

    /** Returns a response with a JSON body. */
    public static HttpServerResponse json(int status, Json body) {
        return of(status, "application/json", Json.render(body, "json").utf8());
    }

    /** Returns an error in the format of the management API. */
    public static HttpServerResponse error(int status, String code, String detail) {
        return json(
                status, Json.object().put("status", status).put("code", code).put("detail", detail));
    }

    /** Returns a response with a text in UTF-8. */
    public static HttpServerResponse of(int status, String contentType, String text) {
        return new HttpServerResponse(
                status, Map.of("Content-Type", contentType), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a copy of this response with an additional header. */
    public HttpServerResponse with(String name, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new HttpServerResponse(status, more, body, stream);
    }
}
