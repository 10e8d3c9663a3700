package io.spirula.tools.packaging;

import static io.spirula.tools.s3.S3User.PAYLOAD;
import static io.spirula.tools.s3.S3User.UNSIGNED;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.client.ClientTls;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.RequestText;
import io.spirula.tools.s3.S3User;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * The workload that trains the S3 gateway's AOT caches: small and large objects, their changes, buckets and listings,
 * in the forms in which common clients send them.
 */
record S3TrainingLoad(S3User client) {
    static final String ACCESS_KEY = "TRAININGACCESSKEY000";
    static final String SECRET_KEY = "trainingsecretkey00000000000000000000000";

    private static final String BUCKET = "/training";
    private static final int CLIENTS = 4;

    /**
     * Runs the S3 workload that trains the gateway's AOT caches.
     *
     * @param args the gateway's addresses, separated by spaces; the number of objects; and the file with its
     *     certificate
     */
    public static void main(String[] args) throws IOException, GeneralSecurityException {
        SSLContext.setDefault(
                ClientTls.trusting(Files.readString(Path.of(args[2]))).context());
        for (String address : args[0].split(" ", -1)) {
            S3TrainingLoad load = new S3TrainingLoad(new S3User(URI.create(address), ACCESS_KEY, SECRET_KEY));
            if (address.startsWith("https:")) {
                load.transfer(Map.of(PAYLOAD, UNSIGNED), TrainingLength.of(12));
            } else {
                load.run(Integer.parseInt(args[1]));
                load.transfer(
                        Map.of(PAYLOAD, UNSIGNED, "x-amz-server-side-encryption", "AES256"), TrainingLength.of(96));
            }
        }
    }

    /** Writes objects of 2 MiB with the given headers, and reads every other one. */
    private void transfer(Map<String, String> headers, int objects) {
        Bytes data = Bytes.zeros(2 << 20);
        repeat(objects, i -> send("PUT", BUCKET + "/encrypted-" + i, Map.of(), headers, data));
        repeat(objects / 2, i -> sendWithoutBody(i, "GET", BUCKET + "/encrypted-" + 2 * i, Map.of()));
    }

    /** Sends about nine requests for each object. The first failure ends the run with an exception. */
    private void run(int objects) {
        Bytes small = Bytes.zeros(4096);
        Bytes large = Bytes.zeros(9 << 20);
        send("PUT", BUCKET, Map.of(), Map.of(PAYLOAD, UNSIGNED), Bytes.EMPTY);
        repeat(objects * 3 / 2, i -> put(i, key(i % objects), small));
        repeat(objects * 3, i -> sendWithoutBody(i, i % 7 == 0 ? "HEAD" : "GET", key(i % objects), Map.of()));
        // An object of one piece takes other paths than an inline one, and than one that is streamed.
        Bytes medium = Bytes.zeros(300_000);
        repeat(objects / 2, i -> put(i, BUCKET + "/medium-" + i, medium));
        repeat(objects * 2, i -> sendWithoutBody(i, "GET", BUCKET + "/medium-" + i % (objects / 2), Map.of()));
        repeat(Math.max(CLIENTS, objects / 100), i -> put(i, BUCKET + "/large-" + i % CLIENTS, large));
        repeat(
                Math.max(CLIENTS, objects / 25),
                i -> sendWithoutBody(i, "GET", BUCKET + "/large-" + i % CLIENTS, Map.of()));
        for (int i = 0; i < Math.max(CLIENTS, objects / 30); i++) {
            put(i, key(i), small);
            list(i);
            if (i % 3 == 0) {
                list(i);
            }
        }
        repeat(objects / 3, i -> change(i, i % 2 == 0 ? key(i) : BUCKET + "/medium-" + i));
        repeat(objects / 10, i -> uploadInOnePart(BUCKET + "/parts-" + i, medium));
        repeat(
                objects / 10,
                i -> List.of("PUT", "DELETE")
                        .forEach(method -> sendWithoutBody(i, method, BUCKET + "-" + i, Map.of())));
    }

    /** Tags an object, and renames it. */
    private void change(int form, String path) {
        send(
                "PUT",
                path,
                Map.of("tagging", ""),
                Map.of(PAYLOAD, UNSIGNED),
                Bytes.of("<Tagging><TagSet><Tag><Key>stage</Key><Value>raw</Value></Tag></TagSet></Tagging>"));
        send("PUT", path + ".copy", Map.of(), Map.of(PAYLOAD, UNSIGNED, "x-amz-copy-source", path), Bytes.EMPTY);
        sendWithoutBody(form, "DELETE", path, Map.of());
    }

    private void uploadInOnePart(String path, Bytes data) {
        String id = last(sendWithoutBody(0, "POST", path, Map.of("uploads", "")), "UploadId");
        send("PUT", path, Map.of("uploadId", id, "partNumber", "1"), Map.of(PAYLOAD, UNSIGNED), data);
        send(
                "POST",
                path,
                Map.of("uploadId", id),
                Map.of(PAYLOAD, UNSIGNED),
                Bytes.of("<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                        + ChecksumAlgorithm.MD5.of(data).hex() + "</ETag></Part></CompleteMultipartUpload>"));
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
        for (String page = sendWithoutBody(form / 2, "GET", BUCKET, query);
                page.contains("<IsTruncated>true");
                page = sendWithoutBody(form / 2, "GET", BUCKET, query)) {
            if (query.containsKey("list-type")) {
                query.put("continuation-token", last(page, "NextContinuationToken"));
            } else {
                query.put("marker", RequestText.decode(last(page, "Key"), false));
            }
        }
    }

    /** Returns the text of the last element with the given name in an XML document. */
    private static String last(String document, String name) {
        int start = document.lastIndexOf("<" + name + ">") + name.length() + 2;
        return document.substring(start, document.indexOf('<', start));
    }

    /** Sends a PutObject request. {@code form} chooses among four ways to sign and checksum its payload. */
    private void put(int form, String path, Bytes data) {
        Map<String, String> headers = new TreeMap<>();
        Bytes body = data;
        switch (form % 4) {
            case 1 -> {
                headers.put(PAYLOAD, ChecksumAlgorithm.SHA256.of(data).hex());
            }
            case 2 -> {
                headers.put(PAYLOAD, UNSIGNED);
                headers.put("content-md5", base64(ChecksumAlgorithm.MD5.of(data)));
                headers.put("content-type", "text/plain");
            }
            case 3 -> {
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
            default -> {}
        }
        send("PUT", path, Map.of(), headers, body);
    }

    private static String base64(Bytes value) {
        return Base64.getEncoder().encodeToString(value.toArray());
    }

    /** Sends a request without a body. {@code form} chooses whether it has a payload hash header. */
    private String sendWithoutBody(int form, String method, String path, Map<String, String> query) {
        Map<String, String> headers = form % 2 == 0
                ? Map.of()
                : Map.of(PAYLOAD, ChecksumAlgorithm.SHA256.of(Bytes.EMPTY).hex());
        return send(method, path, query, headers, Bytes.EMPTY);
    }

    /** Sends a request. Returns the response body of a listing or a POST, and otherwise an empty string. */
    private String send(
            String method, String path, Map<String, String> query, Map<String, String> headers, Bytes body) {
        Bytes answer = client.send(method, path, query, headers, body);
        return path.equals(BUCKET) || method.equals("POST") ? answer.utf8() : "";
    }
}
