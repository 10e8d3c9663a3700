package io.spirula.tools.s3import;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksumType;
import io.spirula.rgw.checksum.ObjectChecksum;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.BucketObjects;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.MultipartUpload;
import io.spirula.rgw.gateway.MultipartUploads;
import io.spirula.rgw.gateway.NewObjectMetadata;
import io.spirula.rgw.gateway.NotificationEventCause;
import io.spirula.rgw.gateway.ObjectAttributeNames;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.UploadedPart;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.ObjectHeaders;
import io.spirula.rgw.s3.object.PutObject;
import io.spirula.rgw.s3.object.StorageClasses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Copies one version. The version appears in one commit with all its metadata, after its data has been checked against
 * the source's ETag and checksums.
 */
final class VersionCopy {
    private static final Map<String, String> WITH_CHECKSUMS = Map.of("x-amz-checksum-mode", "ENABLED");
    private static final String ENCRYPTION = "x-amz-server-side-encryption";
    private static final Pattern MULTIPART_ETAG = Pattern.compile(".*-([1-9][0-9]{0,3}|10000)");
    private static final long RANGE_BYTES = 1L << 30;

    private final ImportContext context;
    private final ImportReport report;
    private final SourceServer source;
    private final String sourceBucket;
    private final Bucket bucket;
    private final SourceVersion version;
    private final Bytes key;
    private final BucketObjects objects;
    private final Set<String> warnings = new TreeSet<>();
    private final Map<ChecksumAlgorithm, String> checksums = new EnumMap<>(ChecksumAlgorithm.class);
    /** The ETags of the data of earlier reads, none of which was the source's ETag. */
    private final Set<String> unconfirmed = new HashSet<>();

    /** The data does not have the source's ETag. Either it was damaged on its way, or that ETag is no MD5. */
    private static final class ReadAgain extends RuntimeException {}

    /** The source does not return the parts of an object by their numbers. */
    private static final class PartsUnavailable extends RuntimeException {}

    VersionCopy(
            ImportContext context, ImportReport report, String sourceBucket, Bucket bucket, PlannedVersion planned) {
        this.context = context;
        this.report = report;
        this.sourceBucket = sourceBucket;
        this.bucket = bucket;
        source = context.source();
        version = planned.source();
        key = Bytes.of(version.key());
        objects = context.gateway()
                .objects(bucket, NotificationEventCause.NONE, context.options().owner())
                .importing(new BucketObjects.Origin(
                        planned.order(), version.isNull(), version.deleteMarker(), version.modified()));
    }

    void run() {
        PutObject.checkKey(key);
        S3Error.INVALID_ARGUMENT.throwIf(key.isEmpty(), "The key is empty.");
        while (true) {
            try {
                ObjectVersion stored = version.deleteMarker() ? storeMarker() : copy();
                if (!version.isCopiedAs(stored)) {
                    throw new IllegalStateException(version + " was stored with another size, time or ETag");
                }
                warnings.forEach(warning -> report.warning(version, warning));
                return;
            } catch (ReadAgain e) {
                if (unconfirmed.size() == 3) {
                    throw SourceException.permanent("three reads have returned different data");
                }
            }
        }
    }

    private ObjectVersion storeMarker() {
        NewObjectMetadata draft = new NewObjectMetadata(
                bucket.owner(),
                StorageClasses.STANDARD,
                0,
                Bytes.EMPTY,
                Map.of(),
                _ -> attributes(TagsAndLocks.NONE),
                "",
                null);
        return context.await(() -> objects.put(key, draft, ByteSource.EMPTY, _ -> {}));
    }

    private ObjectVersion copy() {
        Matcher multipart = MULTIPART_ETAG.matcher(version.etag());
        if (multipart.matches() && version.size() > 0) {
            try {
                return copyInParts(Integer.parseInt(multipart.group(1)), true);
            } catch (PartsUnavailable e) {
                warnings.add("the source does not tell the sizes of its parts, so it has other parts here");
            }
        }
        return version.size() > GatewayStorageLayer.MAX_PUT_BYTES
                ? copyInParts(
                        (int) Math.min(Math.ceilDiv(version.size(), RANGE_BYTES), MultipartUploads.MAX_PARTS), false)
                : source.retry(this::copyWhole);
    }

    private ObjectVersion copyWhole() {
        try (SourceServer.Answer answer = source.get(version.target(sourceBucket), WITH_CHECKSUMS)) {
            NewObjectMetadata known = describe(answer.headers());
            SourceBody body = new SourceBody(context, report, answer.body(), version.size(), checksums.keySet());
            Function<String, Map<String, String>> verified = md5 -> {
                confirm(md5);
                Map<String, String> computed = body.checksums();
                checksums.forEach((algorithm, value) -> requireChecksum(
                        algorithm, value.contains("-") || value.equals(computed.get(algorithm.name()))));
                return known.attributes().apply(md5);
            };
            NewObjectMetadata draft = new NewObjectMetadata(
                    known.owner(),
                    known.storageClass(),
                    version.size(),
                    known.acl(),
                    known.headers(),
                    verified,
                    version.etag(),
                    known.key());
            return context.awaitTransfer(() -> objects.put(key, draft, body, _ -> {}));
        }
    }

    /** @param original whether to read the source's own parts, instead of ranges of equal sizes */
    private ObjectVersion copyInParts(int count, boolean original) {
        Headers headers = source.head(version.target(sourceBucket), WITH_CHECKSUMS);
        String tags = "x-amz-tagging-count";
        NewObjectMetadata draft =
                describe(headers.set(tags, peek(source, sourceBucket, version).get(tags, "0")));
        MultipartUploads uploads = objects.uploads();

        MultipartUpload upload = context.await(() -> uploads.start(key, draft, bucket.owner()));
        try {
            return fill(upload, draft.key(), count, original);
        } catch (ReadAgain | PartsUnavailable | SourceException e) {
            context.await(() -> uploads.abort(key, upload));
            throw e;
        }
    }

    private ObjectVersion fill(MultipartUpload upload, @Nullable DataKey dataKey, int count, boolean original) {
        List<UploadedPart> parts = new ArrayList<>();
        long offset = 0;
        while (parts.size() < count) {
            Part part = new Part(parts.size() + 1, count, offset, original);
            parts.add(source.retry(() -> copyPart(upload, dataKey, part)));
            offset += parts.getLast().size();
        }
        confirm(UploadedPart.objectEtag(parts));
        checksums.forEach((algorithm, value) -> {
            ChecksumType type = value.contains("-") ? ChecksumType.COMPOSITE : ChecksumType.FULL_OBJECT;
            if (original && algorithm.types().contains(type)) {
                requireChecksum(algorithm, join(algorithm, type, parts).matches(value));
            }
        });
        var assembly = new MultipartUploads.ObjectToAssemble(parts, version.etag(), Map.of());
        return context.await(() -> objects.uploads()
                .complete(
                        key,
                        upload,
                        stored -> {
                            S3Error.INVALID_PART.throwUnless(
                                    parts.stream().allMatch(part -> part.equals(stored.get(part.number()))));
                            return assembly;
                        },
                        _ -> {}));
    }

    /** One of {@code count} parts, which begins at a byte offset. */
    private record Part(int number, int count, long offset, boolean original) {}

    private UploadedPart copyPart(MultipartUpload upload, @Nullable DataKey dataKey, Part part) {
        Map<String, String> headers = new TreeMap<>();
        if (version.isNull()) { // Other versions cannot change, and SeaweedFS would compare with the current one.
            headers.put("if-match", XmlResponses.quoted(version.etag()));
        }
        if (!part.original) {
            long end = Math.min(version.size(), part.offset + Math.ceilDiv(version.size(), part.count));
            headers.put("range", "bytes=" + part.offset + "-" + (end - 1));
        }
        String target = part.original
                ? version.target(sourceBucket, "partNumber=" + part.number)
                : version.target(sourceBucket);
        try (SourceServer.Answer answer = source.get(target, headers)) {
            long length = answer.number("content-length");
            long end = part.offset + length;
            String range = "bytes " + part.offset + "-" + (end - 1) + "/" + version.size();
            if (length <= 0
                    || length > GatewayStorageLayer.MAX_PUT_BYTES
                    || !answer.headers().get("content-range", range).equals(range)
                    || (part.number == part.count ? end != version.size() : end >= version.size())) {
                throw part.original
                        ? new PartsUnavailable()
                        : SourceException.permanent("the source returns another range than it was asked for");
            }
            SourceBody body = new SourceBody(context, report, answer.body(), length, checksums.keySet());
            return context.awaitTransfer(() ->
                    objects.uploads().putPart(key, upload, part.number, length, body, dataKey, _ -> body.checksums()));
        } catch (SourceException e) {
            throw part.original && (e.isUnsupported() || e.status() == 400 || e.status() == 416)
                    ? new PartsUnavailable()
                    : e;
        }
    }

    /** Returns the headers of a GET for one byte. Some servers do not count the tags in their answer to HEAD. */
    static Headers peek(SourceServer source, String bucket, SourceVersion version) {
        Map<String, String> range = version.size() == 0 ? Map.of() : Map.of("range", "bytes=0-0");
        return source.retry(() -> {
            try (SourceServer.Answer answer = source.get(version.target(bucket), range)) {
                answer.body().readNBytes(1);
                return requireUnchanged(version, answer.headers());
            } catch (IOException e) {
                throw SourceException.of(e);
            }
        });
    }

    private static Headers requireUnchanged(SourceVersion version, Headers headers) {
        if (!version.etag().isEmpty()
                && !headers.get("etag", version.etag()).replace("\"", "").equals(version.etag())) {
            throw SourceException.permanent("it has changed at the source since it was listed");
        }
        return headers;
    }

    /** Converts the source's headers, and notes the checksums among them. Each call draws a new data key. */
    private NewObjectMetadata describe(Headers headers) {
        requireUnchanged(version, headers);
        Map<String, String> attributes = attributes(TagsAndLocks.read(source, sourceBucket, version, headers));
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            String value = headers.get(algorithm.header());
            if (value != null) {
                checksums.put(algorithm, value);
                attributes.put(ObjectAttributeNames.CHECKSUM + algorithm, value);
                attributes.put(ObjectAttributeNames.CHECKSUM_TYPE, value.contains("-") ? "COMPOSITE" : "FULL_OBJECT");
            }
        }
        ServerSideEncryption encryption = encryption(headers.get(ENCRYPTION));
        attributes.putAll(encryption.attributes());
        if (headers.has("x-amz-missing-meta")) {
            warnings.add("the source withholds metadata that does not fit into headers");
        }
        String storageClass = headers.get("x-amz-storage-class", StorageClasses.STANDARD);
        if (!StorageClasses.exists(context.gateway().placement(), storageClass)) {
            warnings.add("its storage class does not exist here, so it has STANDARD");
            storageClass = StorageClasses.STANDARD;
        }
        return new NewObjectMetadata(
                        bucket.owner(),
                        storageClass,
                        version.size(),
                        Bytes.EMPTY,
                        ObjectHeaders.of(headers),
                        () -> attributes)
                .withKey(encryption.key());
    }

    /** Returns the default encryption here, or else SSE-S3 if the source or the zone's gateways encrypt. */
    private ServerSideEncryption encryption(@Nullable String atSource) {
        GatewayStorageLayer gateway = context.gateway();
        ServerSideEncryption encryption = context.await(() -> ServerSideEncryption.ofBucket(gateway, bucket));
        String wanted = atSource;
        if (encryption.key() == null && wanted == null) {
            wanted = context.await(() -> new EncryptAllRecord(gateway.store().table(GatewayStorageLayer.ROOT)).read());
        }
        if (wanted != null && !wanted.equals("AES256") && !encryption.isKms()) {
            warnings.add("it is encrypted with SSE-S3 instead of SSE-KMS");
        }
        return encryption.key() == null && wanted != null
                ? context.await(() -> ServerSideEncryption.ofSseS3(gateway))
                : encryption;
    }

    private Map<String, String> attributes(TagsAndLocks changeable) {
        Map<String, String> attributes = new TreeMap<>(changeable.attributes());
        attributes.put(ObjectAttributeNames.IMPORTED, changeable.hash());
        if (!version.isNull()) {
            attributes.put(ObjectAttributeNames.VERSION_ID, version.targetId());
            if (!version.targetId().equals(version.id())) {
                warnings.add("its id is not valid here, and is replaced by its SHA-256");
            }
        }
        return attributes;
    }

    /** Accepts data that has the source's ETag, or that has arrived twice. */
    private void confirm(String computedEtag) {
        if (!computedEtag.equalsIgnoreCase(version.etag())) {
            if (unconfirmed.add(computedEtag)) {
                throw new ReadAgain();
            }
            warnings.add("its ETag is not the MD5 of its data, so it was verified only by reading it twice");
        }
    }

    private static void requireChecksum(ChecksumAlgorithm algorithm, boolean matches) {
        if (!matches) {
            throw SourceException.permanent("the data does not have the source's " + algorithm);
        }
    }

    private static ObjectChecksum join(ChecksumAlgorithm algorithm, ChecksumType type, List<UploadedPart> parts) {
        return ObjectChecksum.join(
                algorithm,
                type,
                parts.stream()
                        .map(part -> new ObjectChecksum.PartChecksum(
                                Bytes.wrap(Base64.getDecoder()
                                        .decode(part.checksums().getOrDefault(algorithm.name(), ""))),
                                part.size()))
                        .toList());
    }
}
