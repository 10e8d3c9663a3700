package io.spirula.rgw.replication.send;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationRule;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes one version that is no delete marker to the target. A multipart object keeps its parts, and so its ETag,
 * unless the target takes only parts of one size.
 */
final class VersionUpload {
    static final String ENCRYPTION = "x-amz-server-side-encryption";

    static final String RENAMES_KEY = "the target would store this key under another name";

    private static final List<ChecksumAlgorithm> COMMON_CHECKSUMS = List.of(
            ChecksumAlgorithm.CRC32,
            ChecksumAlgorithm.CRC32C,
            ChecksumAlgorithm.CRC64NVME,
            ChecksumAlgorithm.SHA1,
            ChecksumAlgorithm.SHA256);

    /** The size of the parts of an imported object that has none, and is too large for one request. */
    private static final long PART_BYTES = 1L << 30;

    /** The settings in the record of an upload that only asks the target a question, and must not be continued. */
    private static final CopyRecord.Settings PROBE = new CopyRecord.Settings("probe", "", "", false);

    /**
     * Precedes the recorded id of an upload that does not have the version's own parts. So no gateway continues it with
     * those: one that does not know the prefix finds no such upload.
     */
    static final String WITH_EQUAL_PARTS = "equal parts:";

    private static final String TAGGING = "x-amz-tagging";
    private static final int PARALLEL_PARTS = 2;

    private final BucketLink link;
    private final TargetBucket remote;
    private final TargetAbilities abilities;
    private final KeyHistory history;
    private final Bytes key;
    private final SourceVersion source;
    private final ObjectVersion version;
    private final ReplicationRule rule;
    private final Optional<VersionOutline> current;

    /** @param md5 the MD5 of the range in hexadecimal digits; empty if it has to be computed */
    private record Range(int number, long from, long length, String md5) {}

    /** @param current the target's current version, unless it has none or a delete marker */
    VersionUpload(
            BucketLink link,
            TargetAbilities abilities,
            KeyHistory history,
            Bytes key,
            SourceVersion source,
            ObjectVersion version,
            Optional<VersionOutline> current) {
        this.link = link;
        this.remote = link.remote();
        this.abilities = abilities;
        this.history = history;
        this.key = key;
        this.source = source;
        this.version = version;
        this.rule = requireNonNull(source.rule());
        this.current = current;
    }

    /** Returns the copy. */
    CompletableFuture<VersionOutline> run() {
        return abortProbe()
                .thenCompose(x -> requireEncryption())
                .thenCompose(x -> link.objects().parts(key, version))
                .thenCompose(parts -> parts.isEmpty() && version.size() <= ObjectStorage.MAX_PUT_BYTES
                        ? put()
                        : putInAcceptedParts(ranges(parts)));
    }

    private Map<String, String> encryption() {
        if (version.attribute(ObjectAttributeNames.ENCRYPTION) == null) {
            return Map.of();
        }
        if (!rule.kmsKey().isEmpty()) {
            return Map.of(ENCRYPTION, "aws:kms", ENCRYPTION + "-aws-kms-key-id", rule.kmsKey());
        }
        return link.target().allowsPlaintext() ? Map.of() : Map.of(ENCRYPTION, "AES256");
    }

    /** Fails unless an encrypted version stays so. A server that ignores the header must not get any of its data. */
    private CompletableFuture<Void> requireEncryption() {
        Map<String, String> wanted = encryption();
        if (wanted.isEmpty() || link.target().allowsPlaintext() || abilities.encryptions.contains(wanted)) {
            return CompletableFuture.allOf();
        }
        if (!link.target().usesTls()) {
            throw new S3ClientException(
                    "the object is encrypted, and the target has neither TLS nor --allow-plaintext");
        }
        // The probe takes the record of the version. An earlier upload may be from a time with --allow-plaintext.
        return abort(remote, key, history.upload(source.order()))
                .thenCompose(x -> remote.send("POST", key, "uploads", wanted))
                .thenCompose(this::confirmsEncryption)
                .thenAccept(isConfirmed -> {
                    if (!isConfirmed) {
                        throw new S3ClientException(
                                "the object is encrypted, and the target neither encrypts it nor has --allow-plaintext");
                    }
                    abilities.encryptions.add(wanted);
                });
    }

    /** Returns whether a new upload is encrypted, and aborts it. MinIO says so only in its answer to a part. */
    private CompletableFuture<Boolean> confirmsEncryption(S3Transport.Reply created) {
        String upload = uploadIn(remote, created);
        Bytes zero = Bytes.zeros(1);
        Map<String, String> md5 = Map.of("content-md5", ChecksumAlgorithm.MD5.base64(zero));
        history.recordUpload(source, upload, PROBE);
        CompletableFuture<S3Transport.Reply> answer = created.headers().has(ENCRYPTION)
                ? completedFuture(created)
                : history.save()
                        .thenCompose(x -> remote.send(
                                "PUT", key, "partNumber=1&" + ofUpload(upload), md5, ByteSource.of(zero), zero.size()));
        return answer.handle((reply, error) -> upload)
                .thenCompose(x -> abortProbe())
                .thenCompose(x -> answer)
                .thenApply(reply -> reply.headers().has(ENCRYPTION));
    }

    /** Aborts the recorded upload if it was only made to see whether the target encrypts. */
    private CompletableFuture<Void> abortProbe() {
        return history.settingsOfUpload(source.order()).filter(PROBE::equals).isEmpty()
                ? CompletableFuture.allOf()
                : discardUpload();
    }

    /**
     * Fails with the status 400 unless the target keeps a key's name. MinIO stores "/a" as "a", and proxies resolve
     * dots, so a write or a deletion would hit the copy of another key. The start of an upload tells the name.
     */
    static CompletableFuture<Void> requireSameName(TargetBucket remote, Bytes key) {
        return remote.send("POST", key, "uploads", Map.of())
                .thenCompose(reply -> abort(remote, key, uploadIn(remote, reply))
                        .thenRun(() -> {
                            String name = remote.xml(reply, "InitiateMultipartUploadResult")
                                    .path("Key")
                                    .text();
                            if (!name.equals(key.utf8())) {
                                throw new S3ClientException(400, RENAMES_KEY);
                            }
                        }));
    }

    private Map<String, String> headers() {
        Map<String, String> headers = new TreeMap<>(version.headers());
        headers.putIfAbsent("content-type", "binary/octet-stream");
        headers.putAll(encryption());
        if (!rule.storageClass().isEmpty()) {
            headers.put("x-amz-storage-class", rule.storageClass());
        }
        if (!version.tags().isEmpty()) {
            headers.put(
                    TAGGING,
                    version.tags().entrySet().stream()
                            .map(tag -> UriEncoding.encode(tag.getKey()) + "=" + UriEncoding.encode(tag.getValue()))
                            .collect(Collectors.joining("&")));
        }
        CopyRecord.Settings settings = CopyRecord.Settings.of(version);
        if (settings.isRetained(link.now())) {
            headers.put("x-amz-object-lock-mode", settings.mode());
            headers.put("x-amz-object-lock-retain-until-date", XmlWriter.time(Instant.parse(settings.retainUntil())));
        }
        if (settings.legalHold()) {
            headers.put("x-amz-object-lock-legal-hold", "ON");
        }
        return headers;
    }

    /** Sends a write with the version's headers, and again without its tags if the target does not know a header. */
    private CompletableFuture<S3Transport.Reply> withHeaders(
            Function<Map<String, String>, CompletableFuture<S3Transport.Reply>> write) {
        Map<String, String> untagged = headers();
        if (untagged.remove(TAGGING) == null || !abilities.takesTagHeader) {
            return write.apply(untagged);
        }
        return write.apply(headers())
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3ClientException e && e.isUnsupported()
                        ? write.apply(untagged).thenApply(reply -> {
                            abilities.takesTagHeader = false;
                            return reply;
                        })
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<VersionOutline> put() {
        Map<String, String> checksum = new TreeMap<>();
        COMMON_CHECKSUMS.forEach(algorithm -> {
            String value = version.attribute(ObjectAttributeNames.CHECKSUM + algorithm.name());
            if (value != null && !value.contains("-") && checksum.isEmpty()) {
                checksum.put(algorithm.header(), value);
            }
        });
        return withHeaders(own -> conditionally(checksum, optional -> {
                    Map<String, String> headers = new TreeMap<>(own);
                    headers.putAll(optional);
                    return send("", headers, new Range(0, 0, version.size(), version.etag()));
                }))
                .thenApply(reply -> copy(reply, reply.headers().get("etag", "")));
    }

    private VersionOutline copy(S3Transport.Reply reply, String etag) {
        return new VersionOutline(
                TargetBucket.idIn(reply), false, version.size(), TargetBucket.unquoted(etag), link.now());
    }

    /**
     * Sends a write that succeeds only if the key is unchanged. So of a request that arrives late and its repetition,
     * only one adds a version. If the target refuses the headers although the key is unchanged, they are left out.
     */
    private CompletableFuture<S3Transport.Reply> conditionally(
            Map<String, String> further, Function<Map<String, String>, CompletableFuture<S3Transport.Reply>> write) {
        if (!abilities.takesOptionalHeaders) {
            return write.apply(Map.of());
        }
        Map<String, String> optional = new TreeMap<>(further);
        // Older releases of Ceph's gateway compare the ETag with its quotes.
        current.ifPresentOrElse(
                known -> optional.put("if-match", known.etag()), () -> optional.put("if-none-match", "*"));
        return write.apply(optional).exceptionallyCompose(error -> {
            if (!(Futures.cause(error) instanceof S3ClientException e) || e.status() != 412 && !e.isUnsupported()) {
                return CompletableFuture.failedFuture(error);
            }
            return remote.head(key).thenCompose(head -> {
                if (!head.map(found -> identity(found.version())).equals(current.map(VersionUpload::identity))) {
                    throw new VersionReplacedException();
                }
                // A 501 may have other causes, which must not turn the headers off for all objects.
                return write.apply(Map.of()).thenApply(reply -> {
                    abilities.takesOptionalHeaders = false;
                    return reply;
                });
            });
        });
    }

    private static List<String> identity(VersionOutline version) {
        return List.of(version.id(), version.etag());
    }

    private CompletableFuture<S3Transport.Reply> send(String query, Map<String, String> headers, Range range) {
        Function<Bytes, CompletableFuture<S3Transport.Reply>> write =
                md5 -> link.read(key, version, range.from, range.length).thenCompose(data -> {
                    Map<String, String> all = new TreeMap<>(headers);
                    all.put("content-md5", Base64.getEncoder().encodeToString(md5.toArray()));
                    return remote.send("PUT", key, query, all, data, range.length);
                });
        // An imported version has its source's ETag, which need not be an MD5. A copy of the version inherits it.
        if (!range.md5.matches("[0-9a-f]{32}") || version.isImported()) {
            return link.md5(key, version, range.from, range.length).thenCompose(write);
        }
        Bytes presumed = Bytes.ofHex(range.md5);
        return write.apply(presumed)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3ClientException e && e.status() == 400
                        ? link.md5(key, version, range.from, range.length)
                                .thenCompose(md5 ->
                                        md5.equals(presumed) ? CompletableFuture.failedFuture(error) : write.apply(md5))
                        : CompletableFuture.failedFuture(error));
    }

    private List<Range> ranges(List<UploadedPart> parts) {
        List<Range> ranges = new ArrayList<>();
        long from = 0;
        for (UploadedPart part : parts) {
            ranges.add(new Range(part.number(), from, part.size(), part.etag()));
            from += part.size();
        }
        return parts.isEmpty() ? equalRanges(PART_BYTES) : ranges;
    }

    private List<Range> equalRanges(long bytes) {
        List<Range> ranges = new ArrayList<>();
        for (long from = 0; from < version.size(); from += bytes) {
            ranges.add(new Range(ranges.size() + 1, from, Math.min(bytes, version.size() - from), ""));
        }
        return ranges;
    }

    /** Sends the version's own parts, or parts of the size of its largest one if the target refuses unequal ones. */
    private CompletableFuture<VersionOutline> putInAcceptedParts(List<Range> own) {
        long largest = own.stream().mapToLong(Range::length).max().orElseThrow();
        if (own.subList(0, own.size() - 1).stream().allMatch(range -> range.length == largest)) {
            return putInParts(own, "");
        }
        Supplier<CompletableFuture<VersionOutline>> inEqualParts =
                () -> putInParts(equalRanges(largest), WITH_EQUAL_PARTS).thenApply(copy -> {
                    abilities.takesUnequalParts = false;
                    return copy;
                });
        String begun = history.upload(source.order());
        if (begun.isEmpty() ? !abilities.takesUnequalParts : begun.startsWith(WITH_EQUAL_PARTS)) {
            return inEqualParts.get();
        }
        return putInParts(own, "")
                .exceptionallyCompose(
                        error -> Futures.cause(error) instanceof S3ClientException e && e.is(400, "InvalidPart")
                                ? discardUpload().thenCompose(x -> inEqualParts.get())
                                : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Void> discardUpload() {
        String upload = history.upload(source.order());
        return abort(remote, key, upload).thenRun(() -> history.record(source.order(), null));
    }

    /** Continues the recorded upload, so that a failure costs only the parts in flight. */
    private CompletableFuture<VersionOutline> putInParts(List<Range> ranges, String idPrefix) {
        SortedMap<Long, String> etags = new TreeMap<>();
        String begun = history.upload(source.order());
        CompletableFuture<String> upload = begun.isEmpty()
                ? createUpload(idPrefix)
                : listParts(begun, etags).thenApply(x -> begun);
        return upload.thenCompose(id -> sendParts(id, ranges, etags).thenCompose(x -> complete(id, ranges, etags)))
                .exceptionallyCompose(error -> {
                    if (Futures.cause(error) instanceof S3ClientException e
                            && (e.status() == 404 || e.status() == 400 && !begun.isEmpty())) {
                        // The upload is gone, perhaps by a late completion, or useless. The next attempt looks first.
                        return discardUpload().thenCompose(x -> CompletableFuture.failedFuture(error));
                    }
                    return CompletableFuture.failedFuture(error);
                });
    }

    private CompletableFuture<String> createUpload(String idPrefix) {
        return withHeaders(headers -> remote.send("POST", key, "uploads", headers))
                .thenCompose(reply -> {
                    String id = idPrefix + uploadIn(remote, reply);
                    history.recordUpload(source, id, CopyRecord.Settings.of(version));
                    return history.save().thenApply(x -> id);
                });
    }

    private static String uploadIn(TargetBucket remote, S3Transport.Reply reply) {
        String id = remote.xml(reply, "InitiateMultipartUploadResult")
                .path("UploadId")
                .text();
        if (id.isEmpty()) {
            throw new S3ClientException("the target has created an upload without an id");
        }
        return TargetBucket.bounded(id);
    }

    private CompletableFuture<Void> listParts(String upload, SortedMap<Long, String> etags) {
        return AsyncLoop.follow(
                0L,
                after -> remote.send("GET", key, ofUpload(upload) + "&part-number-marker=" + after, Map.of())
                        .thenApply(reply -> {
                            XmlElement page = remote.xml(reply, "ListPartsResult");
                            page.all("Part")
                                    .forEach(part -> etags.put(
                                            TargetBucket.number(
                                                    part.path("PartNumber").text()),
                                            TargetBucket.unquoted(
                                                    part.path("ETag").text())));
                            long last = etags.isEmpty() ? 0 : etags.lastKey();
                            return "true".equals(page.value("IsTruncated")) && last > after && last < 10_000
                                    ? Optional.of(last)
                                    : Optional.empty();
                        }));
    }

    private CompletableFuture<Void> sendParts(String upload, List<Range> ranges, SortedMap<Long, String> etags) {
        List<Throwable> failures = new ArrayList<>();
        return AsyncLoop.each(
                ranges,
                PARALLEL_PARTS,
                range -> !failures.isEmpty() || etags.containsKey((long) range.number)
                        ? CompletableFuture.allOf()
                        : send("partNumber=" + range.number + "&" + ofUpload(upload), Map.of(), range)
                                .thenAccept(reply -> etags.put(
                                        (long) range.number,
                                        TargetBucket.unquoted(reply.headers().get("etag", ""))))
                                .whenComplete(
                                        (x, error) -> Optional.ofNullable(error).ifPresent(failures::add)));
    }

    private CompletableFuture<VersionOutline> complete(
            String upload, List<Range> ranges, SortedMap<Long, String> etags) {
        return conditionally(Map.of(), optional -> {
                    XmlWriter xml = XmlWriter.s3("CompleteMultipartUpload");
                    ranges.forEach(range -> xml.start("Part")
                            .text("PartNumber", range.number)
                            .tag("ETag", etags.getOrDefault((long) range.number, ""))
                            .end("Part"));
                    return remote.send("POST", key, ofUpload(upload), optional, xml.end("CompleteMultipartUpload"));
                })
                .thenApply(reply -> copy(
                        reply,
                        remote.xml(reply, "CompleteMultipartUploadResult")
                                .path("ETag")
                                .text()))
                .thenCompose(copy -> copy.etag().isEmpty() ? withEtag(copy) : completedFuture(copy));
    }

    /** Asks for the ETag of a copy, which Ceph 16 leaves out of its answer to a completion. */
    private CompletableFuture<VersionOutline> withEtag(VersionOutline copy) {
        return remote.head(key, copy.id())
                .thenApply(head -> head.map(TargetBucket.Head::version)
                        .orElseThrow(() -> new S3ClientException("the target does not have the completed upload")));
    }

    /** Aborts a multipart upload, if the id is not empty and the upload exists. */
    static CompletableFuture<Void> abort(TargetBucket remote, Bytes key, String upload) {
        return upload.isEmpty()
                ? CompletableFuture.allOf()
                : remote.send("DELETE", key, ofUpload(upload), Map.of())
                        .thenApply(x -> true)
                        .exceptionally(S3ClientException.ifStatus(true, 404))
                        .thenAccept(x -> {});
    }

    private static String ofUpload(String upload) {
        return "uploadId=" + UriEncoding.encode(upload.replaceFirst("^" + WITH_EQUAL_PARTS, ""));
    }
}
