package io.spirula.common.admin.http;

import static io.spirula.common.http.message.UriEncoding.decode;

import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.ByteSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to a {@link BlockingHttpPort}.
 *
 * @param rawPath the path as it was sent, with valid escapes; it starts with a slash
 * @param query the text after the question mark as it was sent; empty if there is none
 * @param body the whole body; empty if it is streamed
 * @param client the client's IP address
 * @param secure whether the client has used TLS
 * @param stream the body while it arrives, if {@link BlockingHttpPort.Handler#streamsBody} asks for that; otherwise
 *     null. Any thread may read it
 */
public record HttpServerRequest(
        String method,
        String rawPath,
        String query,
        Headers headers,
        byte[] body,
        String client,
        boolean secure,
        @Nullable ByteSource stream) {
    /** Creates a request without TLS whose body has arrived. */
    public HttpServerRequest(String method, String path, String query, Headers headers, byte[] body, String client) {
        this(method, path, query, headers, body, client, false, null);
    }

    /**
     * Returns whether the request comes from a web page of another origin, for CSRF protection. Cookies ignore ports,
     * so a page that another port of this host serves, such as an S3 bucket, could otherwise act with the user's
     * session cookie.
     */
    public boolean isCrossOrigin() {
        String site = header("Sec-Fetch-Site");
        String origin = header("Origin");
        return site == null
                ? origin != null && !origin.endsWith("://" + header("Host"))
                : !site.equals("same-origin") && !site.equals("none");
    }

    /**
     * Decodes a query or a form. The last value of a repeated name counts.
     *
     * @throws ApiError if an escape is malformed
     */
    public static Map<String, String> parameters(String query) {
        Map<String, String> values = new LinkedHashMap<>();
        try {
            UriEncoding.forEachParameter(query, (name, value) -> values.put(decode(name, true), decode(value, true)));
        } catch (IllegalArgumentException e) {
            throw ApiError.badRequest("the query is not correctly encoded");
        }
        return values;
    }

    /**
     * Returns the length of the {@link #stream}.
     *
     * @throws ApiError if the client has not announced it
     */
    public long streamBytes() {
        if (headers.has("Transfer-Encoding")) {
            throw new ApiError(411, "length_required", "an upload needs the header Content-Length");
        }
        return Long.parseLong(headers.get("Content-Length", "0"));
    }

    /** Returns whether the request comes from loopback, and through no proxy. */
    public boolean isLocal() {
        return GuessableSecrets.isLocal(client, headers::has);
    }

    /** Returns the decoded path. */
    public String path() {
        return String.join("/", segments());
    }

    /** Returns the decoded segments of the path, which may contain slashes. The first one is empty. */
    public List<String> segments() {
        return Stream.of(rawPath.split("/", -1))
                .map(segment -> decode(segment, false))
                .toList();
    }

    /** Returns the first value of a header, or null if the request does not have it. */
    public @Nullable String header(String name) {
        return headers.get(name);
    }

    /**
     * Returns the value of a cookie, or an empty text if there is none. A page on another port of this host can add a
     * second cookie with the same name, and then neither counts.
     */
    public String cookie(String name) {
        List<String> found = headers.all("Cookie").stream()
                .flatMap(line -> Stream.of(line.split(";")))
                .map(String::strip)
                .filter(pair -> pair.startsWith(name + "="))
                .toList();
        return found.size() == 1 ? found.getFirst().substring(name.length() + 1) : "";
    }
}
