package io.spirula.common.aws;

import static io.spirula.common.http.message.UriEncoding.encode;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Signs a client's requests with AWS Signature Version 4. Any thread may use it.
 *
 * <p>URIs are absolute and percent-encoded. Their paths are signed by the rules of S3: dots and double slashes stay.
 */
public final class AwsRequestSigner {
    public static final String ALGORITHM = "AWS4-HMAC-SHA256";
    /** The header with the SHA-256 of the body. */
    public static final String PAYLOAD_HEADER = "x-amz-content-sha256";
    /** Stands for the hash of a body that the signature does not cover. */
    public static final String UNSIGNED_PAYLOAD = "UNSIGNED-PAYLOAD";
    /** The longest validity of a presigned URL. */
    public static final Duration VALIDITY_MAX = Duration.ofDays(7);

    /** The format of the signed time, such as 20130524T000000Z. */
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private record DailyKey(String scope, byte[] key) {}

    private final AwsCredentials credentials;
    private final String region;
    private final String service;
    /** A race for this field is harmless, because the record is immutable. */
    private @Nullable DailyKey latest;

    /** Creates a signer for a region such as {@code us-east-1} and a service such as {@code s3} or {@code iam}. */
    public AwsRequestSigner(AwsCredentials credentials, String region, String service) {
        this.credentials = credentials;
        this.region = region;
        this.service = service;
    }

    /**
     * Signs a request in its headers.
     *
     * @param headers the headers to sign, with one character for each byte of a value. Accept-Encoding stays unsigned,
     *     because Google Cloud Storage changes it before it checks the signature.
     * @param payloadHash the result of {@link Hmac#hash(byte[])} for the body, or {@link #UNSIGNED_PAYLOAD}
     * @return the given headers and those of the signature, with names in lower case. The Host header is signed as
     *     {@link #host} returns it, but is left to the HTTP client.
     */
    public Map<String, String> sign(
            String method, URI uri, Map<String, String> headers, String payloadHash, Instant now) {
        String time = TIME.format(now);
        SortedMap<String, String> signed = new TreeMap<>();
        headers.forEach((name, value) -> signed.put(name.toLowerCase(Locale.ROOT), value));
        String encodings = signed.remove("accept-encoding");
        signed.put("host", host(uri));
        signed.put("x-amz-date", time);
        signed.put(PAYLOAD_HEADER, payloadHash);
        if (credentials.sessionToken() != null) {
            signed.put("x-amz-security-token", credentials.sessionToken());
        }
        String authorization = ALGORITHM + " Credential=" + credentials.accessKey() + "/" + scope(time)
                + ", SignedHeaders=" + String.join(";", signed.keySet())
                + ", Signature=" + signature(method, uri, signed, time);
        signed.remove("host");
        signed.compute("accept-encoding", (name, none) -> encodings);
        signed.put("authorization", authorization);
        return signed;
    }

    /**
     * Returns a presigned URL, whose signature covers no header but Host, and not the body.
     *
     * @throws IllegalArgumentException if the validity is not between a second and {@link #VALIDITY_MAX}
     */
    public URI presign(String method, URI uri, Duration validity, Instant now) {
        if (validity.toSeconds() < 1 || validity.compareTo(VALIDITY_MAX) > 0) {
            throw new IllegalArgumentException("A presigned URL is valid for at least a second and at most 7 days.");
        }
        String time = TIME.format(now);
        String token = credentials.sessionToken();
        URI unsigned = URI.create(uri + (uri.getRawQuery() == null ? "?" : "&") + "X-Amz-Algorithm=" + ALGORITHM
                + "&X-Amz-Credential=" + encode(credentials.accessKey() + "/" + scope(time))
                + "&X-Amz-Date=" + time + "&X-Amz-Expires=" + validity.toSeconds() + "&X-Amz-SignedHeaders=host"
                + (token == null ? "" : "&X-Amz-Security-Token=" + encode(token)));
        String signature = signature(method, unsigned, new TreeMap<>(Map.of("host", host(uri))), time);
        return URI.create(unsigned + "&X-Amz-Signature=" + signature);
    }

    /** Returns the Host header for a URI. Like HTTP clients, it leaves out the default port of the scheme. */
    public static String host(URI uri) {
        String authority = uri.getRawAuthority();
        String usual = "https".equalsIgnoreCase(uri.getScheme()) ? ":443" : ":80";
        return authority.endsWith(usual) ? authority.substring(0, authority.length() - usual.length()) : authority;
    }

    /** Derives the key that signs for a scope of the form {@code DAY/REGION/SERVICE/aws4_request}. */
    public static byte[] signingKey(String secretKey, String scope) {
        byte[] key = ("AWS4" + secretKey).getBytes(UTF_8);
        for (String part : scope.split("/", -1)) {
            key = Hmac.sha256(key, part);
        }
        return key;
    }

    private String scope(String time) {
        return time.substring(0, 8) + "/" + region + "/" + service + "/aws4_request";
    }

    private String signature(String method, URI uri, SortedMap<String, String> headers, String time) {
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        String query = Objects.requireNonNullElse(uri.getRawQuery(), "");
        String canonical = new CanonicalRequest(
                        method,
                        path,
                        query,
                        false,
                        headers.keySet(),
                        headers.getOrDefault(PAYLOAD_HEADER, UNSIGNED_PAYLOAD))
                .text(name -> List.of(headers.get(name)));
        String scope = scope(time);
        DailyKey daily = latest;
        if (daily == null || !daily.scope.equals(scope)) {
            daily = new DailyKey(scope, signingKey(credentials.secretKey(), scope));
            latest = daily;
        }
        return Hmac.hex(Hmac.sha256(daily.key, stringToSign(time, scope, canonical)));
    }

    /** Returns the text whose HMAC is the signature of a {@link CanonicalRequest}. */
    public static String stringToSign(String time, String scope, String canonicalRequest) {
        return ALGORITHM + "\n" + time + "\n" + scope + "\n" + Hmac.hash(canonicalRequest);
    }
}
