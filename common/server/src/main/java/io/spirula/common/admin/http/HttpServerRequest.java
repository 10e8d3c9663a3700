package io.spirula.common.admin.http;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to an {@link HttpServer}.
 *
 * @param path the decoded path, which starts with a slash
 * @param query the text after the question mark as it was sent; empty if there is none
 * @param headers the headers' values; names are compared without regard to case
 * @param body the whole body
 * @param client the client's IP address
 */
public record HttpServerRequest(
        String method, String path, String query, Map<String, List<String>> headers, byte[] body, String client) {
    /** Returns the first value of a header, or null if the request does not have it. */
    public @Nullable String header(String name) {
        List<String> values = headers.get(name);
        return values == null || values.isEmpty() ? null : values.getFirst();
    }
}
