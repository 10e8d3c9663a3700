package io.spirula.tools.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.Hmac;
import io.spirula.rgw.message.UriEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Sends path-style S3 requests with AWS Signature Version 4. Bodies are kept in memory. */
public record S3Client(URI endpoint, String accessKey, String secretKey) {
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    /** The value of {@link #PAYLOAD} for a body that the signature does not cover. */
    public static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    /** The header with the body's SHA-256. */
    public static final String PAYLOAD = "x-amz-content-sha256";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final int TIMEOUT_MS = 60_000;

    /** Creates a bucket unless this user has it already. */
    public void createBucket(String bucket) {
        sendSigned("PUT", "/" + bucket, Bytes.EMPTY);
    }

    public void put(String bucket, String key, Bytes data) {
        sendSigned("PUT", "/" + bucket + "/" + UriEncoding.encodePath(key), data);
    }

    public Bytes get(String bucket, String key) {
        return sendSigned("GET", "/" + bucket + "/" + UriEncoding.encodePath(key), Bytes.EMPTY);
    }

    private Bytes sendSigned(String method, String path, Bytes body) {
        return send(
                method,
                path,
                Map.of(),
                Map.of(PAYLOAD, ChecksumAlgorithm.SHA256.of(body).hex()),
                body);
    }

    /**
     * Sends a request, with a presigned URL if it has no headers. Returns the answer's body.
     *
     * @param path the path in URI encoding
     * @throws UncheckedIOException if the request fails or has an error status
     */
    public Bytes send(String method, String path, Map<String, String> query, Map<String, String> given, Bytes body) {
        Map<String, String> headers = new TreeMap<>(given);
        String target = sign(method, path, new TreeMap<>(query), headers);
        try {
            HttpURLConnection request =
                    (HttpURLConnection) endpoint.resolve(target).toURL().openConnection(Proxy.NO_PROXY);
            request.setRequestMethod(method);
            request.setConnectTimeout(TIMEOUT_MS);
            request.setReadTimeout(TIMEOUT_MS);
            headers.forEach(request::setRequestProperty);
            if (method.equals("PUT")) {
                request.setDoOutput(true);
                try (OutputStream out = request.getOutputStream()) {
                    out.write(body.backingArray(), body.backingOffset(), body.size());
                }
            }
            try (InputStream answer = request.getInputStream()) {
                return Bytes.wrap(answer.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Signs a request with AWS Signature Version 4, and returns the path with the query string. The signature is added
     * to the headers; if there are none, it goes into the query, as in a presigned URL.
     */
    private String sign(String method, String path, Map<String, String> query, Map<String, String> headers) {
        String time = TIME.format(Instant.now());
        List<String> scope = List.of(time.substring(0, 8), "us-east-1", "s3", "aws4_request");
        String credential = accessKey + "/" + String.join("/", scope);
        boolean presigned = headers.isEmpty();
        if (presigned) {
            query.putAll(Map.of("X-Amz-Algorithm", ALGORITHM, "X-Amz-Credential", credential, "X-Amz-Date", time));
            query.putAll(Map.of("X-Amz-Expires", "600", "X-Amz-SignedHeaders", "host"));
        } else {
            headers.put("x-amz-date", time);
        }
        Map<String, String> signed = new TreeMap<>(headers);
        signed.put("host", endpoint.getAuthority());
        String names = String.join(";", signed.keySet());
        String parameters = query.entrySet().stream()
                .map(e -> e.getKey() + "=" + UriEncoding.encode(e.getValue()))
                .collect(Collectors.joining("&"));
        String lines = signed.entrySet().stream()
                .map(e -> e.getKey() + ":" + e.getValue() + "\n")
                .collect(Collectors.joining());
        String canonical =
                String.join("\n", method, path, parameters, lines, names, headers.getOrDefault(PAYLOAD, UNSIGNED));
        String hash = ChecksumAlgorithm.SHA256.of(Bytes.of(canonical)).hex();
        byte[] key = ("AWS4" + secretKey).getBytes(UTF_8);
        for (String part : scope) {
            key = Hmac.sha256(key, part);
        }
        String signature =
                Hmac.hex(Hmac.sha256(key, String.join("\n", ALGORITHM, time, String.join("/", scope), hash)));
        if (presigned) {
            return path + "?" + parameters + "&X-Amz-Signature=" + signature;
        }
        headers.put(
                "authorization",
                ALGORITHM + " Credential=" + credential + ", SignedHeaders=" + names + ", Signature=" + signature);
        return parameters.isEmpty() ? path : path + "?" + parameters;
    }
}
