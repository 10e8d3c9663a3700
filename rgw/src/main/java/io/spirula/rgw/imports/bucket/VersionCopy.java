package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksumType;
import io.spirula.rgw.checksum.ObjectChecksum;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.object.ObjectHeaders;
import io.spirula.rgw.s3.object.PutObject;
import io.spirula.rgw.s3.object.StorageClasses;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.NotificationEventCause;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Copies one version. The version appears in one commit with all its metadata, after its data has been checked against
 * the source's ETag and checksums.
 */
final class VersionCopy {
    private static final Map<String, String> WITH_CHECKSUMS = Map.of(SourceServer.CHECKSUM_MODE, "ENABLED");
    private static final String ENCRYPTION = "x-amz-server-side-encryption";
    private static final Pattern MULTIPART_ETAG = Pattern.compile(".*-([1-9][0-9]{0,3}|10000)");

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

    // A further read of the data does not ask for these again.
    private @Nullable TagsAndLocks tagsAndLocks;
    private @Nullable PartSizes partSizes;
    private boolean isGuessWrong;
    private String checksumType = "";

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
        version = withEtag(source, sourceBucket, planned.source());
        key = Bytes.of(version.key());
        objects = context.storage()
                .objects(bucket, NotificationEventCause.NONE, context.options().owner())
                .importing(new BucketObjects.Origin(
                        planned.order(), version.isNull(), version.deleteMarker(), version.modified()));
    }

    /** Asks the source for the ETag of an object that it has listed without one. */
    private static SourceVersion withEtag(SourceServer source, String bucket, SourceVersion listed) {
        return listed.deleteMarker() || !listed.etag().isEmpty()
                ? listed
                : listed.withEtag(source.head(listed.target(bucket), Map.of())
                        .get("etag", "")
                        .replace("\"", ""));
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
                if (unconfirmed.size() == (isGuessWrong ? 4 : 3)) {
                    throw new S3ClientException("three reads have returned different data");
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
                x -> attributes(TagsAndLocks.NONE),
                "",
                null);
        return context.await(() -> objects.put(key, draft, ByteSource.EMPTY, x -> {}));
    }

    private ObjectVersion copy() {
        Matcher multipart = MULTIPART_ETAG.matcher(version.etag());
        if (multipart.matches() && version.size() > 0) {
            try {
                return copyOriginalParts(Integer.parseInt(multipart.group(1)));
            } catch (PartsUnavailable e) {
                partSizes = new PartSizes(List.of(), true, false);
                warnings.add("the source does not tell the sizes of its parts, so it has other parts here");
            }
        }
        return version.size() > ObjectStorage.MAX_PUT_BYTES
                ? copyInOneRequest(PartSizes.ranges(version.size()), false)
                : source.retry(this::copyWhole);
    }

    /** Sends a request for each part only if the sizes of the parts can be neither found out nor guessed. */
    private ObjectVersion copyOriginalParts(int count) {
        PartSizes sizes = partSizes == null ? PartSizes.find(source, sourceBucket, version, count) : partSizes;
        partSizes = sizes;
        if (!sizes.bytes().isEmpty() && !isGuessWrong) {
            try {
                return copyInOneRequest(sizes.bytes(), true);
            } catch (ReadAgain e) {
                isGuessWrong = sizes.isGuess();
                throw e;
            }
        }
        if (!sizes.hasPartNumbers()) {
            throw new PartsUnavailable();
        }
        Headers headers = source.head(version.target(sourceBucket), WITH_CHECKSUMS);
        if (tagsAndLocks == null) {
            tagsAndLocks = TagsAndLocks.read(source, sourceBucket, version, peek(source, sourceBucket, version));
        }
        return copyInParts(headers, count, true, (upload, part) -> source.retry(() -> copyPartByNumber(upload, part)));
    }

    private ObjectVersion copyWhole() {
        try (SourceServer.Answer answer = source.get(sourceBucket, version, WITH_CHECKSUMS)) {
            NewObjectMetadata known = describe(answer.headers());
            SourceBody body = new SourceBody(context, report, answer, version.size(), true, checksums.keySet());
            Function<String, Map<String, String>> verified = md5 -> {
                confirm(md5);
                Map<String, String> computed = body.checksums();
                Map<String, String> attributes =
                        new TreeMap<>(known.attributes().apply(md5));
                attributes.putAll(verifyChecksums((algorithm, type) -> type == ChecksumType.FULL_OBJECT
                        ? Optional.of(new ObjectChecksum(algorithm, valueIn(computed, algorithm), 0))
                        : Optional.empty()));
                return attributes;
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
            return context.awaitTransfer(() -> objects.put(key, draft, body, x -> {}));
        }
    }

    /** @param original whether the sizes are those of the source's own parts */
    private ObjectVersion copyInOneRequest(List<Long> sizes, boolean original) {
        try (SourceStream data = new SourceStream(source, sourceBucket, version, WITH_CHECKSUMS)) {
            return copyInParts(data.headers(), sizes.size(), original, (upload, part) -> {
                long length = sizes.get(part.number - 1);
                return data.read(
                        part.offset, in -> store(upload, part, in, length, part.offset + length == version.size()));
            });
        }
    }

    /** A multipart upload here, with the key that encrypts its parts. */
    private record Upload(MultipartUpload started, @Nullable DataKey dataKey) {}

    /** One of {@code count} parts, which begins at a byte offset. */
    private record Part(int number, int count, long offset) {}

    private ObjectVersion copyInParts(
            Headers headers, int count, boolean original, BiFunction<Upload, Part, UploadedPart> copyPart) {
        NewObjectMetadata draft = describe(headers);
        MultipartUploads uploads = objects.uploads();
        MultipartUpload upload = context.await(() -> uploads.start(key, draft, bucket.owner()));
        try {
            List<UploadedPart> parts = new ArrayList<>();
            long offset = 0;
            while (parts.size() < count) {
                parts.add(copyPart.apply(new Upload(upload, draft.key()), new Part(parts.size() + 1, count, offset)));
                offset += parts.getLast().size();
            }
            return complete(upload, parts, original);
        } catch (ReadAgain | PartsUnavailable | S3ClientException e) {
            context.await(() -> uploads.abort(key, upload));
            throw e;
        }
    }

    private ObjectVersion complete(MultipartUpload upload, List<UploadedPart> parts, boolean original) {
        confirm(UploadedPart.objectEtag(parts));
        Map<String, String> verified = verifyChecksums(
                (algorithm, type) -> algorithm.types().contains(type) && (original || type == ChecksumType.FULL_OBJECT)
                        ? Optional.of(join(algorithm, type, parts))
                        : Optional.empty());
        var assembly = new MultipartUploads.ObjectToAssemble(parts, version.etag(), verified);
        return context.await(() -> objects.uploads()
                .complete(
                        key,
                        upload,
                        stored -> {
                            S3Error.INVALID_PART.throwUnless(
                                    parts.stream().allMatch(part -> part.equals(stored.get(part.number()))));
                            return assembly;
                        },
                        x -> {}));
    }

    private UploadedPart copyPartByNumber(Upload upload, Part part) {
        try (SourceServer.Answer answer =
                source.get(sourceBucket, version, version.conditions(), "partNumber=" + part.number)) {
            long length = answer.number("content-length");
            long end = part.offset + length;
            String range = "bytes " + part.offset + "-" + (end - 1) + "/" + version.size();
            if (length <= 0
                    || length > ObjectStorage.MAX_PUT_BYTES
                    || !answer.headers().get("content-range", range).equals(range)
                    || (part.number == part.count ? end != version.size() : end >= version.size())) {
                throw new PartsUnavailable();
            }
            return store(upload, part, answer, length, true);
        } catch (S3ClientException e) {
            throw SourceServer.lacksOperation(e) || e.status() == 400 || e.status() == 416 ? new PartsUnavailable() : e;
        }
    }

    private UploadedPart store(Upload upload, Part part, SourceServer.Answer in, long lengthBytes, boolean isLast) {
        SourceBody body = new SourceBody(context, report, in, lengthBytes, isLast, checksums.keySet());
        return context.awaitTransfer(() -> objects.uploads()
                .putPart(key, upload.started, part.number, lengthBytes, body, upload.dataKey, x -> body.checksums()));
    }

    /** Returns the headers of a GET for one byte. Some servers do not count the tags in their answer to HEAD. */
    static Headers peek(SourceServer source, String bucket, SourceVersion version) {
        Map<String, String> range = version.size() == 0 ? Map.of() : Map.of("range", "bytes=0-0");
        return source.retry(() -> {
            try (SourceServer.Answer answer = source.get(bucket, version, range)) {
                answer.read(1);
                return requireUnchanged(version, answer.headers());
            }
        });
    }

    private static Headers requireUnchanged(SourceVersion version, Headers headers) {
        if (!version.etag().isEmpty()
                && !headers.get("etag", version.etag()).replace("\"", "").equals(version.etag())) {
            throw new S3ClientException("it has changed at the source since it was listed");
        }
        return headers;
    }

    /** Converts the source's headers, and notes the checksums among them. Each call draws a new data key. */
    private NewObjectMetadata describe(Headers headers) {
        requireUnchanged(version, headers);
        if (tagsAndLocks == null) {
            tagsAndLocks = TagsAndLocks.read(source, sourceBucket, version, headers);
        }
        Map<String, String> attributes = attributes(tagsAndLocks);
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            String value = headers.get(algorithm.header());
            if (value != null) {
                checksums.put(algorithm, value);
            }
        }
        checksumType = headers.get("x-amz-checksum-type", "");
        ServerSideEncryption encryption = encryption(headers.get(ENCRYPTION));
        attributes.putAll(encryption.attributes());
        // radosgw 16 stores the tags of CreateMultipartUpload in a form that it cannot read.
        if ("0".equals(headers.get("x-amz-tagging-count"))
                && MULTIPART_ETAG.matcher(version.etag()).matches()
                && areTagsUnreadable()) {
            warnings.add("the source cannot return the tags of its upload, so it has none here");
        }
        if (headers.has("x-amz-missing-meta")) {
            warnings.add("the source withholds metadata that does not fit into headers");
        }
        String storageClass = headers.get("x-amz-storage-class", StorageClasses.STANDARD);
        if (!StorageClasses.exists(context.storage().pools().placement(), storageClass)) {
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

    private boolean areTagsUnreadable() {
        try {
            return source.document(version.target(sourceBucket, "tagging")).isEmpty();
        } catch (S3ClientException e) {
            e.throwIfTemporary();
            return false; // Some servers answer with an error if there are no tags.
        }
    }

    /** Returns the default encryption here, or else SSE-S3 if the source or the zone's gateways encrypt. */
    private ServerSideEncryption encryption(@Nullable String atSource) {
        ServerSideEncryption encryption = context.await(() -> ServerSideEncryption.ofBucket(context.keys(), bucket));
        String wanted = atSource;
        if (encryption.key() == null && wanted == null) {
            wanted = context.await(
                    () -> new EncryptAllRecord(context.storage().store().table(GatewayMetadata.ROOT)).read());
        }
        if (wanted != null && !wanted.equals("AES256") && !encryption.isKms()) {
            warnings.add("it is encrypted with SSE-S3 instead of SSE-KMS");
        }
        return encryption.key() == null && wanted != null
                ? context.await(() -> ServerSideEncryption.ofSseS3(context.keys()))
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

    /**
     * Returns the attributes of the source's checksums that the data has. Fails if the data contradicts one.
     *
     * @param compute returns the data's checksum of a type, unless the way in which it was read does not give that
     */
    private Map<String, String> verifyChecksums(
            BiFunction<ChecksumAlgorithm, ChecksumType, Optional<ObjectChecksum>> compute) {
        Map<String, String> attributes = new TreeMap<>();
        checksums.forEach((algorithm, value) -> {
            List<ChecksumType> types = possibleTypes(value);
            List<ObjectChecksum> computed = types.stream()
                    .flatMap(type -> compute.apply(algorithm, type).stream())
                    .toList();
            Optional<ObjectChecksum> equal =
                    computed.stream().filter(sum -> sum.matches(value)).findFirst();
            if (equal.isPresent()) {
                attributes.put(
                        ObjectAttributeNames.CHECKSUM + algorithm, equal.get().text());
                attributes.put(
                        ObjectAttributeNames.CHECKSUM_TYPE, equal.get().type().name());
            } else if (computed.size() == types.size()) {
                throw new S3ClientException("the data does not have the source's " + algorithm);
            } else {
                warnings.add("its " + algorithm + " cannot be verified, so it has none here");
            }
        });
        return attributes;
    }

    /** Garage names neither the type of a composite checksum nor its number of parts. */
    private List<ChecksumType> possibleTypes(String checksum) {
        if (checksum.contains("-") || checksumType.equals("COMPOSITE")) {
            return List.of(ChecksumType.COMPOSITE);
        }
        return checksumType.isEmpty() && MULTIPART_ETAG.matcher(version.etag()).matches()
                ? List.of(ChecksumType.values())
                : List.of(ChecksumType.FULL_OBJECT);
    }

    private static ObjectChecksum join(ChecksumAlgorithm algorithm, ChecksumType type, List<UploadedPart> parts) {
        return ObjectChecksum.join(
                algorithm,
                type,
                parts.stream()
                        .map(part -> new ObjectChecksum.PartChecksum(valueIn(part.checksums(), algorithm), part.size()))
                        .toList());
    }

    private static Bytes valueIn(Map<String, String> checksums, ChecksumAlgorithm algorithm) {
        return Bytes.wrap(Base64.getDecoder().decode(checksums.getOrDefault(algorithm.name(), "")));
    }
}
