package io.spirula.console.s3;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.client.HttpReply;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.HttpS3Transport;
import io.spirula.common.s3.S3Client;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.ByteSource;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Serves the {@link ProxyRoute}s for logged-in users. The data of objects is streamed in both directions, so a transfer
 * of any size holds a few hundred KiB. Any thread may use the proxy.
 */
public final class S3Proxy implements AutoCloseable {
    /** The gateway accepts any region. */
    private static final String REGION = "us-east-1";

    static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int AUDITED_CHARS_MAX = 3500;

    private final Clock clock;
    private final HttpS3Transport transport = new HttpS3Transport(new HttpClient("console-proxy"));

    public S3Proxy(Clock clock) {
        this.clock = clock;
    }

    /**
     * Answers a request, and blocks until the gateway has begun its response. The gateway's errors pass as they are;
     * the proxy's own have the format of the management API.
     */
    public HttpServerResponse handle(HttpServerRequest request, GatewayEndpoint gateway, ProxyCaller caller) {
        try {
            return ProxyResponses.confined(route(request, gateway, caller));
        } catch (ApiError e) {
            return ProxyResponses.confined(e.response());
        }
    }

    private HttpServerResponse route(HttpServerRequest request, GatewayEndpoint gateway, ProxyCaller caller) {
        if (request.isCrossOrigin()) {
            throw new ApiError(403, "forbidden", "pages of other sites may not use the gateway");
        }
        ProxyRoute route = ProxyRoute.of(request);
        boolean changes = !route.isRead(request);
        Map<String, String> arguments = route.arguments(request);
        if (changes) {
            requireFullAccess(caller, request.method() + " " + route.path());
        }
        if (route.equals(ProxyRoute.SHARE)) {
            return share(arguments, gateway, caller);
        }
        GatewayRequest forwarded = route.equals(ProxyRoute.S3)
                ? GatewayRequest.s3(request, arguments, gateway)
                : route.equals(ProxyRoute.ADMIN)
                        ? GatewayRequest.admin(request, arguments, gateway)
                        : GatewayRequest.iam(request, arguments);
        if (forwarded.isDownload()) {
            requireFullAccess(caller, forwarded.toString());
        }
        String outcome = "no answer";
        try {
            HttpReply<ByteSource> response = send(gateway, caller, forwarded, request);
            outcome = "status " + response.status();
            return !changes && "user".equals(arguments.get("resource"))
                    ? ProxyResponses.withoutSecrets(response)
                    : ProxyResponses.streamed(forwarded, response);
        } catch (IOException | S3ClientException e) {
            throw new ApiError(
                    502,
                    "bad_gateway",
                    "the request to the gateway " + gateway.url() + " has failed: "
                            + (e.getCause() instanceof IOException cause ? cause : e).getMessage());
        } finally {
            if (changes && !forwarded.isPart()) {
                audit(caller, forwarded + deletedKeys(forwarded, request), outcome);
            }
        }
    }

    /** Returns when the head of the response has arrived. The browser's request {@code original} has the body. */
    private HttpReply<ByteSource> send(
            GatewayEndpoint gateway, ProxyCaller caller, GatewayRequest request, HttpServerRequest original) {
        Map<String, String> unsigned = new TreeMap<>(gateway.headers());
        unsigned.put("User-Agent", "spirula-console");
        // The gateway takes a root's guessable secret from no proxy, so a local browser's request must not show one.
        if (!original.isLocal()
                || !GuessableSecrets.isGuessable(caller.credentials().secretKey())) {
            unsigned.put("X-Forwarded-For", caller.address().replaceFirst("%.*", ""));
            unsigned.put("X-Forwarded-Proto", caller.secure() ? "https" : "http");
        }
        S3Client client = new S3Client(
                (server, signed) -> {
                    Map<String, String> all = new TreeMap<>(unsigned);
                    signed.headers().forEach((name, value) -> {
                        ApiError.require(value.matches("[ -~]*"), "the header " + name + " is not printable ASCII");
                        all.put(name, value.strip());
                    });
                    return transport.send(server, signed.with(all));
                },
                new S3Transport.Server(
                        "the gateway", gateway.url().toString(), ClientTls.trusting(gateway.authorities())),
                new AwsRequestSigner(
                        caller.credentials(), REGION, request.route().equals(ProxyRoute.IAM) ? "iam" : "s3"),
                clock);
        S3Transport.Reply reply = Futures.await(client.exchange(request.toCall(original, TIMEOUT)));
        return new HttpReply<>(reply.status(), reply.headers(), reply.data());
    }

    private static void requireFullAccess(ProxyCaller caller, String request) {
        if (caller.readOnly()) {
            audit(caller, request, "access denied");
            throw new ApiError(403, "forbidden", "a read-only role may read only settings and listings");
        }
    }

    private static void audit(ProxyCaller caller, String request, String outcome) {
        String shown = request.length() > AUDITED_CHARS_MAX ? request.substring(0, AUDITED_CHARS_MAX) + "..." : request;
        caller.audit().accept("rgw " + shown + ": " + outcome);
    }

    /** Describes the keys in the body of DeleteObjects. Returns an empty text for other requests. */
    private static String deletedKeys(GatewayRequest forwarded, HttpServerRequest request) {
        if (!forwarded.parameters().containsKey("delete")) {
            return "";
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        List<String> keys = new ArrayList<>();
        try {
            XMLStreamReader xml =
                    factory.createXMLStreamReader(new StringReader(new String(request.body(), StandardCharsets.UTF_8)));
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamConstants.START_ELEMENT
                        && xml.getLocalName().equals("Key")) {
                    keys.add(UriEncoding.encodePath(xml.getElementText()));
                }
            }
        } catch (XMLStreamException e) {
            return " of unreadable XML after the keys " + keys;
        }
        return " of " + keys.size() + " keys " + keys;
    }

    private HttpServerResponse share(Map<String, String> arguments, GatewayEndpoint gateway, ProxyCaller caller) {
        String key = arguments.getOrDefault("key", "");
        ApiError.require(!Set.of("", ".", "..").contains(key), "browsers cannot follow a link to this key");
        String text = arguments.getOrDefault("seconds", "");
        long seconds = text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
        long most = AwsRequestSigner.VALIDITY_MAX.toSeconds();
        ApiError.require(seconds >= 1 && seconds <= most, "'seconds' is a number from 1 to " + most);
        String path = GatewayRequest.path(arguments.getOrDefault("bucket", ""), key, gateway);
        String version = arguments.getOrDefault("version_id", "");
        URI object = URI.create(gateway.publicUrl() + path + "?response-content-disposition="
                + UriEncoding.encode(ProxyResponses.attachment(key))
                + (version.isEmpty() ? "" : "&versionId=" + UriEncoding.encode(version)));
        Instant now = clock.now();
        URI link = new AwsRequestSigner(caller.credentials(), REGION, "s3")
                .presign("GET", object, Duration.ofSeconds(seconds), now);
        Instant expires = Collections.min(List.of(now.plusSeconds(seconds), caller.credentialsExpire()))
                .truncatedTo(ChronoUnit.SECONDS);
        audit(caller, "share " + path, "until " + expires);
        return HttpServerResponse.json(
                200, Json.object().put("url", link.toString()).put("expires", expires.toString()));
    }

    /** Ends the requests in flight. */
    @Override
    public void close() {
        transport.close();
    }
}
