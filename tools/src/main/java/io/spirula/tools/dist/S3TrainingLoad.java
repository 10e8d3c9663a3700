package io.spirula.tools.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.Hmac;
import io.spirula.rgw.message.UriText;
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
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The load with which the {@link StartupCaches} train an S3 gateway: small and large objects and lists, in the forms in
 * which common clients send them.
 */
record S3TrainingLoad(URI endpoint) {
    static final String ACCESS_KEY = "TRAININGACCESSKEY000";
    static final String SECRET_KEY = "trainingsecretkey00000000000000000000000";

    private static final String BUCKET = "/training";
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    private static final String PAYLOAD = "x-amz-content-sha256";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final int CLIENTS = 4;
    private static final int TIMEOUT_MS = 60_000;

    /** @param args the gateway's address, and the number of objects, at least 400 */
    public static void main(String[] args) {
        new S3TrainingLoad(URI.create(args[0])).run(Integer.parseInt(args[1]));
    }

    /** Sends about five requests for each of so many objects. Throws a RuntimeException if one of them fails. */
    private void run(int objects) {
        Bytes small = Bytes.zeros(4096);
        Bytes large = Bytes.zeros(9 << 20);
        send("PUT", BUCKET, Map.of(), Map.of(PAYLOAD, UNSIGNED), Bytes.EMPTY);
        repeat(objects * 3 / 2, i -> put(i, key(i % objects), small));
        repeat(objects * 3, i -> ask(i, i % 7 == 0 ? "HEAD" : "GET", key(i % objects), Map.of()));
        repeat(objects / 100, i -> put(i, BUCKET + "/large-" + i % CLIENTS, large));
        repeat(objects / 25, i -> ask(i, "GET", BUCKET + "/large-" + i % CLIENTS, Map.of()));
        for (int i = 0; i < objects / 30; i++) {
            put(i, key(i), small);
            list(i);
            if (i % 3 == 0) {
                list(i);
            }
        }
        repeat(objects / 10, i -> ask(i, "DELETE", key(i), Map.of()));
    }

    private static String key(int number) {
        return BUCKET + "/folder-" + number % 10 + "/object-" + number;
    }

    private static void repeat(int count, IntConsumer request) {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> request.accept(i), clients))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void list(int form) {
        Map<String, String> query = new TreeMap<>(Map.of("prefix", "folder-", "max-keys", "500"));
        if (form % 2 == 0) {
            query.put("encoding-type", "url");
        }
        if (form % 7 == 0) {
            query.put("delimiter", "/");
        }
        if (form % 5 != 0) {
            query.put("list-type", "2");
        }
        for (String page = ask(form / 2, "GET", BUCKET, query);
                page.contains("<IsTruncated>true");
                page = ask(form / 2, "GET", BUCKET, query)) {
            if (query.containsKey("list-type")) {
                query.put("continuation-token", last(page, "NextContinuationToken"));
            } else {
                query.put("marker", UriText.decode(last(page, "Key"), false));
            }
        }
    }

    /** Returns the text of the last element with a name. */
    private static String last(String document, String name) {
        int start = document.lastIndexOf("<" + name + ">") + name.length() + 2;
        return document.substring(start, document.indexOf('<', start));
    }

    /** Stores an object in one of four ways. */
    private void put(int form, String path, Bytes data) {
        Map<String, String> headers = new TreeMap<>();
        Bytes body = data;
        if (form % 4 == 1) {
            headers.put(PAYLOAD, ChecksumAlgorithm.SHA256.of(data).hex());
        } else if (form % 4 == 2) {
            headers.put(PAYLOAD, UNSIGNED);
            headers.put("content-md5", base64(ChecksumAlgorithm.MD5.of(data)));
            headers.put("content-type", "text/plain");
        } else if (form % 4 == 3) {
            String trailer = ChecksumAlgorithm.CRC32.header();
            headers.put(PAYLOAD, "STREAMING-UNSIGNED-PAYLOAD-TRAILER");
            headers.put("content-encoding", "aws-chunked");
            headers.put("x-amz-decoded-content-length", Integer.toString(data.size()));
            headers.put("x-amz-trailer", trailer);
            body = Bytes.concat(List.of(
                    Bytes.of(Integer.toHexString(data.size()) + "\r\n"),
                    data,
                    Bytes.of("\r\n0\r\n" + trailer + ":" + base64(ChecksumAlgorithm.CRC32.of(data)) + "\r\n\r\n")));
        }
        send("PUT", path, Map.of(), headers, body);
    }

    private static String base64(Bytes value) {
        return Base64.getEncoder().encodeToString(value.toArray());
    }

    /** Sends a request without a body in one of two ways. */
    private String ask(int form, String method, String path, Map<String, String> query) {
        Map<String, String> headers = form % 2 == 0
                ? Map.of()
                : Map.of(PAYLOAD, ChecksumAlgorithm.SHA256.of(Bytes.EMPTY).hex());
        return send(method, path, query, headers, Bytes.EMPTY);
    }

    /** Sends a request, with a presigned URL if it has no headers. Returns the answer if the path is the bucket's. */
    private String send(String method, String path, Map<String, String> query, Map<String, String> given, Bytes body) {
        Map<String, String> headers = new TreeMap<>(given);
        String target = sign(method, path, new TreeMap<>(query), headers);
        try {
            HttpURLConnection request =
                    (HttpURLConnection) endpoint.resolve(target).toURL().openConnection(Proxy.NO_PROXY);
            request.setRequestMethod(method);
            request.setReadTimeout(TIMEOUT_MS);
            headers.forEach(request::setRequestProperty);
            if (method.equals("PUT")) {
                request.setDoOutput(true);
                try (OutputStream out = request.getOutputStream()) {
                    out.write(body.backingArray(), body.backingOffset(), body.size());
                }
            }
            try (InputStream answer = request.getInputStream()) {
                if (path.equals(BUCKET)) {
                    return new String(answer.readAllBytes(), UTF_8);
                }
                answer.transferTo(OutputStream.nullOutputStream());
                return "";
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds signature 4 to the headers, or to the query if there are none. Returns the path with the query. */
    private String sign(String method, String path, Map<String, String> query, Map<String, String> headers) {
        String time = TIME.format(Instant.now());
        List<String> scope = List.of(time.substring(0, 8), "us-east-1", "s3", "aws4_request");
        String credential = ACCESS_KEY + "/" + String.join("/", scope);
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
                .map(e -> e.getKey() + "=" + UriText.encode(e.getValue()))
                .collect(Collectors.joining("&"));
        String lines = signed.entrySet().stream()
                .map(e -> e.getKey() + ":" + e.getValue() + "\n")
                .collect(Collectors.joining());
        String canonical =
                String.join("\n", method, path, parameters, lines, names, headers.getOrDefault(PAYLOAD, UNSIGNED));
        String hash = ChecksumAlgorithm.SHA256.of(Bytes.of(canonical)).hex();
        byte[] key = ("AWS4" + SECRET_KEY).getBytes(UTF_8);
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
