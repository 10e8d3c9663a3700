package io.spirula.rgw.console;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.console.s3.GatewayEndpoint;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.S3ServiceOptions;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a gateway's console.
 *
 * @param tls whether {@code s3Port} uses TLS
 * @param s3Port the port at which clients reach S3
 * @param s3Url the URL for shared links; null for the host name that the browser uses, with {@code s3Port}
 * @param entrance the URL of the {@link ConsoleEntrance}
 * @param entranceSecret the secret of the {@link ConsoleEntrance}
 */
public record ConsoleSettings(
        boolean tls, int s3Port, @Nullable URI s3Url, URI entrance, String entranceSecret, S3ServiceOptions service) {
    /** Returns the gateway for a browser's request. */
    GatewayEndpoint endpoint(HttpServerRequest request) {
        Map<String, String> headers = original(request).headers().has(Request.UNLISTED_PROXY)
                ? Map.of(ConsoleEntrance.SECRET_HEADER, entranceSecret, ConsoleEntrance.UNLISTED_HEADER, "true")
                : Map.of(ConsoleEntrance.SECRET_HEADER, entranceSecret);
        return new GatewayEndpoint(entrance, publicUrl(request), service.adminEntry(), "", headers);
    }

    private URI publicUrl(HttpServerRequest request) {
        if (s3Url != null) {
            return s3Url;
        }
        String host = Objects.requireNonNullElse(request.header("Host"), "").replaceFirst(":\\d*$", "");
        String scheme = tls ? "https://" : "http://";
        try {
            return new URI(scheme + host + ":" + s3Port);
        } catch (URISyntaxException e) { // No browser sends such a header.
            return URI.create(scheme + "localhost:" + s3Port);
        }
    }

    /**
     * Returns a request's head as the gateway would see it: with the address and transport that a trusted proxy names.
     */
    Request original(HttpServerRequest request) {
        Headers headers = new Headers();
        request.headers().forEach(headers::add);
        return service.proxy()
                .original(new Request(
                        request.method(), "/", "", headers, ByteSource.EMPTY, request.client(), request.secure()));
    }
}
