package io.spirula.rgw.replication.send;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3Client;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.client.BucketListing;
import io.spirula.rgw.client.ReplyDocuments;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** The requests of the replication to one bucket at a target. Its futures fail with {@link S3ClientException}. */
public final class TargetBucket {
    static final String VERSION_ID = "x-amz-version-id";
    static final String DELETE_MARKER = "x-amz-delete-marker";
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_ID_CHARS = 1024;

    private final S3Client client;
    private final ReplicationTarget target;
    private final String name;
    private final Clock clock;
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

    public TargetBucket(S3Transport transport, ReplicationTarget target, String name, Clock clock) {
        this.target = target;
        this.name = name;
        this.clock = clock;
        client = new S3Client(
                transport,
                new S3Transport.Server("the target", target.url(), ClientTls.trusting(target.authorities())),
                new AwsRequestSigner(new AwsCredentials(target.accessKey(), target.secretKey()), target.region(), "s3"),
                clock);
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
                .exceptionally(S3ClientException.ifStatus(false, 405, 501))
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error).getCause() instanceof SSLPeerUnverifiedException
                                ? new S3ClientException(
                                        Futures.cause(error).getMessage() + ": name its authority with --ca-file")
                                : error))
                .thenAccept(enabled -> {
                    isVersioned = enabled;
                    if (!enabled && source != Versioning.OFF) {
                        throw new S3ClientException("the bucket " + name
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
        return FutureFailures.attempt(() -> client.read(read("HEAD", key, id), -1))
                .thenApply(reply -> {
                    if ("true".equals(reply.headers().get(DELETE_MARKER))) {
                        ifMarker.run();
                    }
                    return client.checked("HEAD", reply);
                })
                // The answer to a HEAD has no body, so only a GET tells the reason.
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3ClientException e && e.status() == 400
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
                .exceptionally(S3ClientException.ifStatus(Optional.empty(), 404));
    }

    /** Returns whether a version or a delete marker exists. Listings of several servers leave out some. */
    CompletableFuture<Boolean> has(Bytes key, String id) {
        return FutureFailures.attempt(() -> client.exchange(read("HEAD", key, id)))
                .thenApply(reply -> reply.status() == 405
                        || isVersioned && "true".equals(reply.headers().get(DELETE_MARKER))
                        || reply.status() != 404
                                && client.checked("HEAD", reply).status() == 200);
    }

    /** Returns the MD5 of a version's data. Fails as soon as the target sends more than {@code size} bytes. */
    CompletableFuture<Bytes> md5(Bytes key, String id, long size) {
        RunningChecksum sum = ChecksumAlgorithm.MD5.start();
        return FutureFailures.attempt(() -> client.read(read("GET", key, id).streamed(), size))
                .thenApply(reply -> client.checked("GET", reply).data())
                .thenCompose(data -> AsyncLoop.<Long, Bytes>iterate(
                                size,
                                left -> data.next().thenApply(piece -> {
                                    if (piece.size() > left) {
                                        throw new S3ClientException("the target sends more data than the copy has");
                                    }
                                    sum.update(piece);
                                    return piece.isEmpty()
                                            ? LoopStep.last(sum.value())
                                            : LoopStep.next(left - piece.size());
                                }))
                        .whenComplete((x, error) -> data.close()))
                .exceptionallyCompose(client::explain);
    }

    /**
     * Returns the tags of a version. A server without tagging has none. Ceph 16 answers with an empty body if it has
     * dropped the tags of a multipart upload.
     */
    CompletableFuture<Map<String, String>> tags(Bytes key, String id) {
        return send("GET", key, ofVersion(id, "tagging"), Map.of())
                .thenApply(reply -> reply.body().isEmpty() ? Map.<String, String>of() : tagsIn(reply))
                .exceptionally(S3ClientException.ifStatus(Map.of(), 501));
    }

    private Map<String, String> tagsIn(S3Transport.Reply reply) {
        Map<String, String> tags = new TreeMap<>();
        for (XmlElement tag : xml(reply, "Tagging").path("TagSet").all("Tag")) {
            tags.put(tag.path("Key").text(), tag.path("Value").text());
        }
        return tags;
    }

    /** Returns the markers of the page that follows a key. */
    String after(Bytes key) {
        return BucketListing.after(key.utf8(), isVersioned);
    }

    CompletableFuture<Page> list(Bytes prefix, String markers, int max) {
        var listing = new BucketListing(client, name, isVersioned, prefix.utf8(), "max-keys=" + max + "&");
        return client.exchange(listing.request(markers, TIMEOUT)).thenApply(reply -> {
            BucketListing.Page page = listing.parse(client.checked("GET", reply).body(), markers);
            return new Page(page.entries().stream().map(TargetBucket::listed).toList(), page.next());
        });
    }

    private static Listed listed(BucketListing.Entry entry) {
        String id = entry.id().isEmpty() ? VersionOutline.NULL_ID : bounded(entry.id());
        return new Listed(
                Bytes.of(entry.key()),
                new VersionOutline(id, entry.deleteMarker(), entry.size(), bounded(entry.etag()), entry.modified()));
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
    CompletableFuture<S3Transport.Reply> send(String method, Bytes key, String query, Map<String, String> headers) {
        return send(method, key, query, headers, ByteSource.EMPTY, 0);
    }

    /** Sends a request with an XML document, and fails unless it succeeds. */
    CompletableFuture<S3Transport.Reply> send(
            String method, Bytes key, String query, Map<String, String> headers, XmlWriter xml) {
        Bytes document = xml.toBytes();
        Map<String, String> all = new TreeMap<>(headers);
        all.put("content-md5", ChecksumAlgorithm.MD5.base64(document));
        return send(method, key, query, all, ByteSource.of(document), document.size());
    }

    /** Sends a request with a body, which needs the header Content-MD5, and fails unless it succeeds. */
    CompletableFuture<S3Transport.Reply> send(
            String method, Bytes key, String query, Map<String, String> headers, ByteSource body, long length) {
        // A server may join the parts of a large object before it answers.
        Duration timeout = method.equals("POST") && length > 0 ? TIMEOUT.multipliedBy(10) : TIMEOUT;
        return FutureFailures.attempt(() -> client.exchange(
                        new S3Transport.Call(method, path(key, query), headers, body, length, timeout, false)))
                .whenComplete((reply, error) -> body.close())
                .thenApply(reply -> client.checked(method, reply));
    }

    private S3Transport.Call read(String method, Bytes key, String id) {
        return new S3Transport.Call(method, path(key, ofVersion(id)), Map.of(), TIMEOUT);
    }

    private String path(Bytes key, String query) {
        if (leavesBucket(key)) {
            throw new S3ClientException(400, "InvalidObjectName: as a path, the key would lead out of the bucket");
        }
        return "/" + name + (key.isEmpty() ? "" : "/" + UriEncoding.encodePath(key.utf8()))
                + (query.isEmpty() ? "" : "?" + query);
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

    XmlElement xml(S3Transport.Reply reply, String root) {
        return ReplyDocuments.parse(client, reply.body(), root);
    }

    /** Returns the id of the version that a response is about. */
    static String idIn(S3Transport.Reply reply) {
        String id = reply.headers().get(VERSION_ID, "");
        return id.isEmpty() ? VersionOutline.NULL_ID : bounded(id);
    }

    static String unquoted(String etag) {
        return bounded(etag.strip().replace("\"", ""));
    }

    /** Returns an id or an entity tag from the target, if the bucket index may store it. */
    static String bounded(String text) {
        if (text.length() > MAX_ID_CHARS) {
            throw new S3ClientException(
                    "the target sends an id or an ETag of more than " + MAX_ID_CHARS + " characters");
        }
        return text;
    }

    static long number(String text) {
        if (!text.strip().matches("[0-9]{1,18}")) {
            throw new S3ClientException("the target sends a malformed number");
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
            throw new S3ClientException("the target sends a malformed time");
        }
    }
}
