package io.spirula.common.admin.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** A response of an {@link HttpServer}. */
public record HttpServerResponse(int status, Map<String, String> headers, byte[] body) {
    /** Returns a response with a text in UTF-8. */
    public static HttpServerResponse of(int status, String contentType, String text) {
        return new HttpServerResponse(
                status, Map.of("Content-Type", contentType), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a copy of this response with an additional header. */
    public HttpServerResponse with(String name, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new HttpServerResponse(status, more, body);
    }
}
