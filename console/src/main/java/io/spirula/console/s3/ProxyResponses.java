package io.spirula.console.s3;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.client.HttpReply;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.json.Jackson;
import io.spirula.common.stream.ByteSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Makes the gateway's responses safe for the console's origin. Tenants choose the contents and the headers of objects,
 * so a browser must never take one for a page, a script or a style sheet of the console.
 */
final class ProxyResponses {
    /** The headers that are stored with an object, and that would take effect in a browser under their own names. */
    static final List<String> STORED_HEADERS = List.of(
            "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires");

    /** The prefix of {@link #STORED_HEADERS} between the browser and the proxy, in both directions. */
    static final String STORED_PREFIX = "x-object-";

    private static final Pattern PASSED =
            Pattern.compile("x-amz-.+|accept-ranges|content-length|content-range|etag|last-modified");
    /** The media types that cannot contain scripts. SVG and PDF can. */
    private static final Pattern INERT =
            Pattern.compile("image/(avif|bmp|gif|jpeg|png|webp)|audio/(flac|mp4|mpeg|ogg|wav)|video/(mp4|webm)");

    private static final int USER_DOCUMENT_BYTES_MAX = 1 << 20;

    private ProxyResponses() {}

    /** Returns a response that streams the gateway's. */
    static HttpServerResponse streamed(GatewayRequest request, HttpReply<ByteSource> response) {
        Map<String, String> headers = new TreeMap<>();
        response.headers().forEach((name, value) -> {
            if (PASSED.matcher(name).matches()) {
                headers.putIfAbsent(name, value);
            } else if (STORED_HEADERS.contains(name)) {
                headers.putIfAbsent(STORED_PREFIX + name, value);
            }
        });
        if (request.isDownload() && response.status() < 300) {
            String type = response.headers().get("content-type", "");
            headers.put("Content-Type", INERT.matcher(type).matches() ? type : "application/octet-stream");
            headers.put("Content-Disposition", attachment(request.key()));
        } else {
            headers.put("Content-Type", "text/plain; charset=utf-8");
        }
        return new HttpServerResponse(response.status(), headers, new byte[0], response.body());
    }

    /** Returns the Content-Disposition that saves an object under the last segment of its key. */
    static String attachment(String key) {
        return "attachment; filename*=UTF-8''" + UriEncoding.encode(key.substring(key.lastIndexOf('/') + 1));
    }

    /** Returns a document of the Admin Ops API without its secret keys. */
    static HttpServerResponse withoutSecrets(HttpReply<ByteSource> response) throws IOException {
        Bytes body = HttpClient.await(HttpClient.collect(response, USER_DOCUMENT_BYTES_MAX, S3Proxy.TIMEOUT))
                .body();
        try {
            JsonNode document = Jackson.mapper().readTree(body.toArray());
            document.findParents("secret_key").forEach(key -> ((ObjectNode) key).remove("secret_key"));
            return HttpServerResponse.of(response.status(), "application/json", document.toString());
        } catch (JsonProcessingException e) {
            throw new IOException("its answer with status " + response.status() + " is not JSON", e);
        }
    }

    /** Adds the headers that keep a response from running, from being cached, and from pages of other origins. */
    static HttpServerResponse confined(HttpServerResponse response) {
        return response.with("Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'none'")
                .with("X-Content-Type-Options", "nosniff")
                .with("Cross-Origin-Resource-Policy", "same-origin")
                .with("Cache-Control", "no-store");
    }
}
