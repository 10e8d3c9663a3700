package io.spirula.console.s3;

import static io.spirula.common.admin.http.ApiError.require;
import static io.spirula.common.http.message.UriEncoding.encode;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.ByteSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request to the gateway before it is signed. The proxy builds its path and query from decoded and checked parts, so
 * that the gateway cannot read another operation from them than the proxy has permitted and audited.
 *
 * @param path the percent-encoded path
 * @param key the object's key; empty if the request addresses no object
 * @param parameters the decoded query, or the form of an IAM request
 */
record GatewayRequest(
        ProxyRoute route,
        String method,
        String path,
        String key,
        Map<String, String> parameters,
        Map<String, String> headers) {
    private static final Pattern BUCKET = Pattern.compile("(\\w{0,255}:)?\\w[\\w.-]{0,254}");
    /** The headers that pass from the browser to S3. Cookies, tokens and forwarding headers do not. */
    private static final Pattern PASSED = Pattern.compile(
            "x-amz-(?!date$|content-sha256$|security-token$).+|range|if-(match|none-match|range)|content-(type|md5)");

    /** Other parameters let GET change something, such as {@code fix}, or change the format of the secret keys. */
    private static final Set<String> ADMIN_READ =
            Set.of("bucket", "list", "marker", "max-entries", "quota", "quota-type", "stats", "tenant", "uid");

    private static final Pattern IAM_READ = Pattern.compile("(Get|List)[A-Za-z]*Polic[A-Za-z]+");
    private static final Pattern SECRET = Pattern.compile("(?i)secret|password|token|signature");
    private static final int PARAMETERS_MAX = 100;
    private static final int AUDITED_VALUE_CHARS_MAX = 200;

    static GatewayRequest s3(HttpServerRequest request, Map<String, String> arguments, GatewayEndpoint gateway) {
        String bucket = arguments.getOrDefault("bucket", "");
        String key = arguments.getOrDefault("key", "");
        boolean listsBuckets =
                bucket.isEmpty() && key.isEmpty() && request.method().equals("GET");
        Map<String, String> headers = new TreeMap<>();
        for (String name : request.headers().names()) {
            if (PASSED.matcher(name).matches()) {
                headers.put(name, String.join(",", request.headers().all(name)));
            }
        }
        for (String name : ProxyResponses.STORED_HEADERS) {
            String value = request.header(ProxyResponses.STORED_PREFIX + name);
            if (value != null) {
                headers.put(name, value);
            }
        }
        String path = listsBuckets ? "/" : path(bucket, key, gateway);
        return new GatewayRequest(ProxyRoute.S3, request.method(), path, key, query(arguments), headers);
    }

    static GatewayRequest admin(HttpServerRequest request, Map<String, String> arguments, GatewayEndpoint gateway) {
        String resource = arguments.getOrDefault("resource", "");
        require(
                Set.of("user", "bucket", "replication", "sync", "encryption").contains(resource),
                "'resource' is user, bucket, replication, sync or encryption");
        require(!gateway.adminEntry().isEmpty(), "the gateway has no Admin Ops API");
        require(request.body().length == 0, "the parameters belong in 'query', not in a body");
        Map<String, String> query = query(arguments);
        boolean reads = ProxyRoute.ADMIN.isRead(request);
        require(!reads || ADMIN_READ.containsAll(query.keySet()), "GET takes only " + new TreeSet<>(ADMIN_READ));
        String path = "/" + gateway.adminEntry() + "/" + resource;
        return new GatewayRequest(ProxyRoute.ADMIN, reads ? "GET" : request.method(), path, "", query, Map.of());
    }

    static GatewayRequest iam(HttpServerRequest request, Map<String, String> arguments) {
        String action = arguments.getOrDefault("action", "");
        require(
                !ProxyRoute.IAM.isRead(request) || IAM_READ.matcher(action).matches(),
                "this action needs the method POST");
        Map<String, String> form = new LinkedHashMap<>(Map.of("Action", action));
        form.putAll(query(arguments));
        form.putAll(decode(new String(request.body(), StandardCharsets.UTF_8)));
        require(action.equals(form.get("Action")), "only 'action' may name the action");
        return new GatewayRequest(
                ProxyRoute.IAM, "POST", "/", "", form, Map.of("content-type", "application/x-www-form-urlencoded"));
    }

    /**
     * Returns the path of a bucket or an object. Slashes are encoded in keys that a client or proxy would normalize.
     */
    static String path(String bucket, String key, GatewayEndpoint gateway) {
        require(
                BUCKET.matcher(bucket).matches() && !bucket.equals(gateway.adminEntry()),
                "the bucket's name is not valid");
        boolean isNormal = Stream.of("//", "/./", "/../").noneMatch(("/" + key + "/")::contains);
        return "/" + encode(bucket) + (key.isEmpty() ? "" : "/")
                + (isNormal ? UriEncoding.encodePath(key) : encode(key));
    }

    private static Map<String, String> query(Map<String, String> arguments) {
        return decode(arguments.getOrDefault("query", ""));
    }

    static Map<String, String> decode(String query) {
        require(query.chars().filter(c -> c == '&').count() < PARAMETERS_MAX, "there are too many parameters");
        return HttpServerRequest.parameters(query);
    }

    /** Returns the parameters as a query or a form. */
    String encodedParameters() {
        return parameters.entrySet().stream()
                .map(each -> encode(each.getKey()) + "=" + encode(each.getValue()))
                .collect(Collectors.joining("&"));
    }

    /** Returns the request for the S3 client, with the body of the browser's request {@code original}. */
    S3Transport.Call toCall(HttpServerRequest original, Duration timeout) {
        boolean isForm = route.equals(ProxyRoute.IAM);
        String query = encodedParameters();
        String target = isForm || query.isEmpty() ? path : path + "?" + query;
        var call = new S3Transport.Call(method, target, headers, timeout).streamed();
        ByteSource stream = original.stream();
        if (stream != null) {
            return call.with(stream, original.streamBytes());
        }
        byte[] body = isForm ? query.getBytes(StandardCharsets.UTF_8) : original.body();
        Map<String, String> hashed = new TreeMap<>(headers);
        hashed.put(AwsRequestSigner.PAYLOAD_HEADER, Hmac.hash(body));
        return call.with(hashed).with(ByteSource.of(Bytes.wrap(body)), body.length);
    }

    boolean isDownload() {
        return method.equals("GET") && !key.isEmpty();
    }

    /** Returns whether the request uploads a part, which changes no object until its upload is completed. */
    boolean isPart() {
        return method.equals("PUT") && !key.isEmpty() && parameters.keySet().equals(Set.of("partNumber", "uploadId"));
    }

    /** Describes the request for the audit log, in printable ASCII and without secrets. */
    @Override
    public String toString() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        parameters.forEach((name, value) -> query.add(audited(name)
                + (value.isEmpty() ? "" : "=" + (SECRET.matcher(name).find() ? "*" : audited(value)))));
        String source = headers.get("x-amz-copy-source");
        return method + " " + path + query + (source == null ? "" : " from " + source.replaceAll("[^!-~]", "?"));
    }

    private static String audited(String text) {
        return text.length() > AUDITED_VALUE_CHARS_MAX
                ? encode(text.substring(0, AUDITED_VALUE_CHARS_MAX)) + "..."
                : encode(text);
    }
}
