package io.spirula.rgw.replication.send;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.gateway.Versioning;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.UriEncoding;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An S3 client for one bucket at a target, with path-style addresses. Its futures fail with {@link TargetException}.
 */
public final class TargetBucket {
    static final String VERSION_ID = "x-amz-version-id";
    static final String DELETE_MARKER = "x-amz-delete-marker";
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Pattern ERROR_FIELD = Pattern.compile("<(?:Code|Message)>([^<]{1,200})");
    private static final int MAX_ERROR_BYTES = 4096;
    private static final int MAX_ID_CHARS = 1024;

    private final TargetTransport transport;
    private final ReplicationTarget target;
    private final String name;
    private final Clock clock;
    private final AwsRequestSigner signer;
    private boolean isVersioned;
    private Duration clockAhead = Duration.ZERO;

    /** A version with the headers that the target returns for it. */
    record Head(VersionOutline version, Headers headers) {
        /** Returns whether the version is retained at least as long and as strictly. Servers cut times to seconds. */
        boolean hasRetention(CopyRecord.Settings wanted) {
            String mode = headers.get("x-amz-object-lock-mode", "");
            Instant until = time(headers.get("x-amz-object-lock-retain-until-date"), Instant.EPOCH);
            return (mode.equals(wanted.mode()) || mode.equals("COMPLIANCE"))
                    && until.getEpochSecond()
                            >= Instant.parse(wanted.retainUntil()).getEpochSecond();
        }

        boolean hasLegalHold() {
            return "ON".equals(headers.get("x-amz-object-lock-legal-hold"));
        }
    }

    /** A version in a listing. */
    record Listed(Bytes key, VersionOutline version) {}

    /**
     * A page of versions, newest first for each key.
     *
     * @param next the markers of the next page; null after the last one
     */
    record Page(List<Listed> entries, @Nullable String next) {}

    public TargetBucket(TargetTransport transport, ReplicationTarget target, String name, Clock clock) {
        this.transport = transport;
        this.target = target;
        this.name = name;
        this.clock = clock;
        signer =
                new AwsRequestSigner(new AwsCredentials(target.accessKey(), target.secretKey()), target.region(), "s3");
    }

    ReplicationTarget target() {
        return target;
    }

    /**
     * Checks that the bucket exists and can hold the versions of a source, and reads its versioning and the target's
     * time. Must have succeeded before any other call.
     */
    public CompletableFuture<Void> probe(Versioning source) {
        return send("GET", Bytes.EMPTY, "versioning", Map.of())
                .thenApply(reply -> {
                    Instant time = time(reply.headers().get("date"), clock.now());
                    clockAhead = Duration.between(clock.now(), time);
                    return "Enabled"
                            .equals(xml(reply, "VersioningConfiguration").value("Status"));
                })
                .exceptionally(TargetException.ifStatus(false, 405, 501))
                .thenAccept(enabled -> {
                    isVersioned = enabled;
                    if (!enabled && source != Versioning.OFF) {
                        throw new TargetException("the bucket " + name
                                + " at the target needs versioning, because this bucket has versions");
                    }
                });
    }

    /** Returns whether the bucket kept versions at the last {@link #probe}. */
    boolean isVersioned() {
        return isVersioned;
    }

    /** Returns how much later a version at the target was written than one here. It is exact to about a second. */
    Duration delay(VersionOutline here, VersionOutline there) {
        return Duration.between(here.modified(), there.modified()).minus(clockAhead);
    }

    /** Returns the current version of a key, unless there is none or it is a delete marker. */
    CompletableFuture<Optional<Head>> head(Bytes key) {
        return head(key, "");
    }

    /** Returns a version that is no delete marker, or the current one if {@code id} is empty. */
    CompletableFuture<Optional<Head>> head(Bytes key, String id) {
        return head(key, id, () -> {});
    }

    /** Like {@link #head(Bytes, String)}, and runs {@code ifMarker} if the target says that it has a delete marker. */
    CompletableFuture<Optional<Head>> head(Bytes key, String id, Runnable ifMarker) {
        return exchange("HEAD", key, ofVersion(id), Map.of(), ByteSource.EMPTY, 0, null)
                .thenApply(reply -> {
                    if ("true".equals(reply.headers().get(DELETE_MARKER))) {
                        ifMarker.run();
                    }
                    return checked(reply);
                })
                // The answer to a HEAD has no body, so only a GET tells the reason.
                .exceptionallyCompose(error -> Futures.cause(error) instanceof TargetException e && e.status() == 400
                        ? send("GET", key, ofVersion(id), Map.of("range", "bytes=0-0"))
                                .thenCompose(x -> CompletableFuture.failedFuture(error))
                        : CompletableFuture.failedFuture(error))
                .thenApply(reply -> {
                    Headers headers = reply.headers();
                    var version = new VersionOutline(
                            idIn(reply),
                            false,
                            number(headers.get("content-length", "0")),
                            unquoted(headers.get("etag", "")),
                            time(headers.get("last-modified"), Instant.EPOCH));
                    return Optional.of(new Head(version, headers));
                })
                .exceptionally(TargetException.ifStatus(Optional.empty(), 404));
    }

    /** Returns whether a version or a delete marker exists. Listings of several servers leave out some. */
    CompletableFuture<Boolean> has(Bytes key, String id) {
        return exchange("HEAD", key, ofVersion(id), Map.of(), ByteSource.EMPTY, 0, null)
                .thenApply(reply -> reply.status() == 405
                        || isVersioned && "true".equals(reply.headers().get(DELETE_MARKER))
                        || reply.status() != 404 && checked(reply).status() == 200);
    }

    /** Returns the MD5 of a version's data. Fails as soon as the target sends more than {@code size} bytes. */
    CompletableFuture<Bytes> md5(Bytes key, String id, long size) {
        RunningChecksum sum = ChecksumAlgorithm.MD5.start();
        Consumer<Bytes> sink = new Consumer<>() {
            private long received;

            @Override
            public void accept(Bytes piece) {
                received += piece.size();
                if (received > size) {
                    throw new TargetException("the target sends more data than the copy has");
                }
                sum.update(piece);
            }
        };
        // Some servers decompress an object with a Content-Encoding for a client that does not accept it.
        return exchange("GET", key, ofVersion(id), Map.of("accept-encoding", "gzip"), ByteSource.EMPTY, 0, sink)
                .thenApply(TargetBucket::checked)
                .thenApply(x -> sum.value());
    }

    /**
     * Returns the tags of a version. A server without tagging has none. Ceph 16 answers with an empty body if it has
     * dropped the tags of a multipart upload.
     */
    CompletableFuture<Map<String, String>> tags(Bytes key, String id) {
        return send("GET", key, ofVersion(id, "tagging"), Map.of())
                .thenApply(reply -> reply.body().isEmpty() ? Map.<String, String>of() : tagsIn(reply))
                .exceptionally(TargetException.ifStatus(Map.of(), 501));
    }

    private static Map<String, String> tagsIn(TargetTransport.Reply reply) {
        Map<String, String> tags = new TreeMap<>();
        for (XmlElement tag : xml(reply, "Tagging").path("TagSet").all("Tag")) {
            tags.put(tag.path("Key").text(), tag.path("Value").text());
        }
        return tags;
    }

    /** Returns the markers of the page that follows a key. */
    String after(Bytes key) {
        return key.isEmpty() ? "" : (isVersioned ? "&key-marker=" : "&marker=") + UriEncoding.encode(key);
    }

    CompletableFuture<Page> list(Bytes prefix, String markers, int max) {
        boolean versions = isVersioned;
        String query = (versions ? "versions&" : "") + "encoding-type=url&max-keys=" + max + "&prefix="
                + UriEncoding.encode(prefix) + markers;
        return send("GET", Bytes.EMPTY, query, Map.of()).thenApply(reply -> {
            XmlElement page = xml(reply, versions ? "ListVersionsResult" : "ListBucketResult");
            List<Listed> entries = page.children().stream()
                    .filter(entry ->
                            List.of("Contents", "Version", "DeleteMarker").contains(entry.name()))
                    .map(entry -> listed(page, entry))
                    .toList();
            if (!"true".equals(page.value("IsTruncated"))) {
                return new Page(entries, null);
            }
            String given = page.path(versions ? "NextKeyMarker" : "NextMarker").text();
            Bytes last = entries.isEmpty() ? Bytes.EMPTY : entries.getLast().key;
            String id = page.path("NextVersionIdMarker").text();
            // Some servers encode the keys, but not the marker.
            String next = after(given.isEmpty() || Bytes.of(given).equals(last) ? last : keyIn(page, given))
                    + (id.isEmpty() ? "" : "&version-id-marker=" + UriEncoding.encode(id));
            if (next.isEmpty() || next.equals(markers)) {
                throw new TargetException("the target's listing does not advance");
            }
            return new Page(entries, next);
        });
    }

    private static Listed listed(XmlElement page, XmlElement entry) {
        boolean isMarker = entry.name().equals("DeleteMarker");
        String id = entry.path("VersionId").text();
        return new Listed(
                keyIn(page, entry.path("Key").text()),
                new VersionOutline(
                        id.isEmpty() ? VersionOutline.NULL_ID : bounded(id),
                        isMarker,
                        isMarker ? 0 : number(entry.path("Size").text()),
                        isMarker ? "" : unquoted(entry.path("ETag").text()),
                        time(entry.value("LastModified"), Instant.EPOCH)));
    }

    private static Bytes keyIn(XmlElement page, String text) {
        return Bytes.of("url".equals(page.value("EncodingType")) ? UriEncoding.decode(text, true) : text);
    }

    /** Returns the query that selects a version, which is empty in a bucket without versions. */
    String ofVersion(String id) {
        return isVersioned && !id.isEmpty() ? "versionId=" + UriEncoding.encode(id) : "";
    }

    /** Returns the query that selects a subresource of a version. */
    String ofVersion(String id, String subresource) {
        return ofVersion(id).isEmpty() ? subresource : subresource + "&" + ofVersion(id);
    }

    /** Sends a request without a body, and fails unless it succeeds. An empty key stands for the bucket. */
    CompletableFuture<TargetTransport.Reply> send(String method, Bytes key, String query, Map<String, String> headers) {
        return send(method, key, query, headers, ByteSource.EMPTY, 0);
    }

    /** Sends a request with an XML document, and fails unless it succeeds. */
    CompletableFuture<TargetTransport.Reply> send(
            String method, Bytes key, String query, Map<String, String> headers, XmlWriter xml) {
        Bytes document = xml.toBytes();
        Map<String, String> all = new TreeMap<>(headers);
        all.put("content-md5", ChecksumAlgorithm.MD5.base64(document));
        return send(method, key, query, all, ByteSource.of(document), document.size());
    }

    /** Sends a request with a body, which needs the header Content-MD5, and fails unless it succeeds. */
    CompletableFuture<TargetTransport.Reply> send(
            String method, Bytes key, String query, Map<String, String> headers, ByteSource body, long length) {
        return exchange(method, key, query, headers, body, length, null).thenApply(TargetBucket::checked);
    }

    private CompletableFuture<TargetTransport.Reply> exchange(
            String method,
            Bytes key,
            String query,
            Map<String, String> headers,
            ByteSource body,
            long length,
            @Nullable Consumer<Bytes> sink) {
        if (leavesBucket(key)) {
            body.close();
            return CompletableFuture.failedFuture(
                    new TargetException(400, "InvalidObjectName: as a path, the key would lead out of the bucket"));
        }
        String path = "/" + name + (key.isEmpty() ? "" : "/" + UriEncoding.encodePath(key.utf8()))
                + (query.isEmpty() ? "" : "?" + query);
        String payload = length == 0 ? Hmac.hash("") : AwsRequestSigner.UNSIGNED_PAYLOAD;
        Map<String, String> signed =
                signer.sign(method, URI.create(target.url() + path), headers, payload, clock.now());
        // A server may join the parts of a large object before it answers.
        Duration timeout = method.equals("POST") && length > 0 ? TIMEOUT.multipliedBy(10) : TIMEOUT;
        return transport.send(target, new TargetTransport.Call(method, path, signed, body, length, timeout, sink));
    }

    /** Returns whether a server or a proxy that resolves the segments of a key would reach another bucket. */
    private static boolean leavesBucket(Bytes key) {
        int depth = 0;
        for (String segment : key.utf8().split("/", -1)) {
            depth += switch (segment) {
                case ".." -> -1;
                case "", "." -> 0;
                default -> 1;
            };
            if (depth < 0) {
                return true;
            }
        }
        return false;
    }

    private static TargetTransport.Reply checked(TargetTransport.Reply reply) {
        Bytes body = reply.body();
        String text = body.slice(0, Math.min(body.size(), MAX_ERROR_BYTES)).utf8();
        // The completion of a multipart upload can fail after its status has been sent.
        if (reply.status() / 100 == 2 && !text.contains("<Error>")) {
            return reply;
        }
        String fields = ERROR_FIELD
                .matcher(text)
                .results()
                .map(field -> field.group(1))
                .limit(2)
                .collect(Collectors.joining(": "));
        throw new TargetException(
                reply.status(),
                ("the target answers " + reply.status() + " " + fields.replaceAll("\\p{Cntrl}", " ")).strip());
    }

    static XmlElement xml(TargetTransport.Reply reply, String root) {
        Bytes body = reply.body();
        int start = 0;
        while (start < body.size()
                && body.get(start) <= ' '
                && body.get(start) > 0) { // Blanks keep a connection alive.
            start++;
        }
        try {
            return XmlElement.parse(body.slice(start, body.size() - start), root);
        } catch (S3Exception e) {
            throw new TargetException("the target does not answer with a " + root + ": is this an S3 endpoint?");
        }
    }

    /** Returns the id of the version that a response is about. */
    static String idIn(TargetTransport.Reply reply) {
        String id = reply.headers().get(VERSION_ID, "");
        return id.isEmpty() ? VersionOutline.NULL_ID : bounded(id);
    }

    static String unquoted(String etag) {
        return bounded(etag.strip().replace("\"", ""));
    }

    /** Returns an id or an entity tag from the target, if the bucket index may store it. */
    static String bounded(String text) {
        if (text.length() > MAX_ID_CHARS) {
            throw new TargetException("the target sends an id or an ETag of more than " + MAX_ID_CHARS + " characters");
        }
        return text;
    }

    static long number(String text) {
        if (!text.strip().matches("[0-9]{1,18}")) {
            throw new TargetException("the target sends a malformed number");
        }
        return Long.parseLong(text.strip());
    }

    private static Instant time(@Nullable String text, Instant otherwise) {
        try {
            return text == null
                    ? otherwise
                    : text.endsWith("GMT")
                            ? Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text))
                            : Instant.parse(text);
        } catch (DateTimeException e) {
            throw new TargetException("the target sends a malformed time");
        }
    }
}
