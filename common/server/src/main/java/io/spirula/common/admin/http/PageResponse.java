package io.spirula.common.admin.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** A response of an {@link HttpServer}. */
public record PageResponse(int status, Map<String, String> headers, byte[] body) {
    /** Returns a response with a text in UTF-8. */
    public static PageResponse of(int status, String contentType, String text) {
        return new PageResponse(status, Map.of("Content-Type", contentType), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a copy of this response with an additional header. */
    public PageResponse with(String name, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new PageResponse(status, more, body);
    }
}
