package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies an object, or replaces the headers of one. The copy has the ETag of its source, and shares its data if it can.
 */
public final class CopyObject implements S3Operation {
    /** The size up to which the gateway itself repeats a copy within one key that has lost a race. */
    private static final long REPEATED_BYTES_MAX = 64 << 20;

    private final EncryptionKeys keys;

    public CopyObject(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return NewObjectSettings.of(keys, call).thenCompose(object -> copy(call, object));
    }

    private CompletableFuture<Response> copy(RequestContext call, NewObjectSettings object) {
        Headers headers = call.headers();
        boolean replace = directive(headers, "x-amz-metadata-directive");
        boolean replaceTags = directive(headers, "x-amz-tagging-directive");
        ChecksumAlgorithm requested = ChecksumHeaders.requested(headers);
        return CopySource.find(call).thenCompose(source -> {
            ObjectVersion original = source.version();
            ChecksumAlgorithm checksum = requested != null ? requested : compositeAlgorithm(original);
            boolean hasSameKey = source.bucket().id().equals(call.bucket().id())
                    && source.key().equals(call.key());
            boolean onItself = hasSameKey && source.versionId() == null;
            if (onItself
                    && !replace
                    && !headers.has("x-amz-storage-class")
                    && !headers.has(ObjectHeaders.REDIRECT)
                    && object.encryption().key() == null) {
                throw S3Error.INVALID_REQUEST.exception(
                        "This copy request is illegal because it copies an object to itself without changing it.");
            }
            Map<String, String> attributes = object.attributes(call);
            if (!replaceTags) {
                attributes.remove(ObjectAttributeNames.TAGS);
                if (original.attribute(ObjectAttributeNames.TAGS) != null) {
                    call.require(new Right.CopiedTags(original.tags()));
                    RequestContext read = call.at(RequestTarget.ofCopySource(call.tenant(), headers), source.bucket());
                    read.with(original).require(new Right.NotDenied(read.versioned(Action.GET_OBJECT_TAGGING)));
                }
            }
            boolean keepsData = onItself && replace && changesOnlyMetadata(call, object, original, requested);
            original.attributes().forEach((name, value) -> {
                if (name.startsWith(ObjectAttributeNames.CHECKSUM) && checksum == null
                        || name.equals(ObjectAttributeNames.TAGS) && !replaceTags) {
                    attributes.putIfAbsent(name, value);
                }
            });
            if (keepsData) {
                return replaceMetadata(call, object, original, attributes)
                        .thenApply(version -> respond(call, source, version));
            }
            // Otherwise the old data would replace a write of the key that was acknowledged meanwhile.
            BucketObjects target = hasSameKey ? call.objects().requiring(source::requireUnchanged) : call.objects();
            Function<Function<String, Map<String, String>>, NewObjectMetadata> draft = ofData -> new NewObjectMetadata(
                    object.acl().owner(),
                    StorageClasses.of(call),
                    original.size(),
                    object.acl().toStored(),
                    replace ? ObjectHeaders.of(headers) : ObjectHeaders.ofCopy(original.headers(), headers),
                    ofData,
                    original.etag(),
                    object.encryption().key());
            Supplier<CompletableFuture<ObjectVersion>> rewrite =
                    () -> source.read(keys, call, 0, original.size(), checksum, body -> {
                        call.keepAlive().start(responseHeaders(source, attributes));
                        NewObjectMetadata copy = draft.apply(md5 -> {
                            attributes.putAll(ChecksumHeaders.attributes(body, checksum));
                            return attributes;
                        });
                        return target.put(call.key(), copy, body, WriteConditions.of(call), onItself)
                                .exceptionallyCompose(FutureFailures.on(VersionReplacedException.class, () -> {
                                    S3Error.SLOW_DOWN.throwIf(
                                            hasSameKey && original.size() > REPEATED_BYTES_MAX,
                                            "The object has changed during the copy.");
                                    throw new VersionReplacedException();
                                }));
                    });
            CompletableFuture<Optional<ObjectVersion>> shared =
                    !original.isSmall() && isStoredAlike(object, original, requested)
                            ? source.recorded(keys, call, original.size()).thenCompose(data -> {
                                call.keepAlive().start(responseHeaders(source, attributes));
                                return target.putShared(
                                        call.key(),
                                        draft.apply(md5 -> withData(attributes, original)),
                                        data,
                                        WriteConditions.of(call),
                                        onItself);
                            })
                            : CompletableFuture.completedFuture(Optional.empty());
            return shared.thenCompose(version ->
                            version.map(CompletableFuture::completedFuture).orElseGet(rewrite))
                    .thenApply(version -> respond(call, source, version));
        });
    }

    /** Returns whether a copy onto itself overwrites its source with data that would be stored in the same way. */
    private static boolean changesOnlyMetadata(
            RequestContext call,
            NewObjectSettings object,
            ObjectVersion original,
            @Nullable ChecksumAlgorithm requested) {
        return original.isNull()
                && call.bucket().versioning() != Versioning.ENABLED
                && original.storageClass().equals(StorageClasses.of(call))
                && isStoredAlike(object, original, requested);
    }

    /** Returns whether a copy would have the same encryption as its source, and needs no new checksum. */
    private static boolean isStoredAlike(
            NewObjectSettings object, ObjectVersion original, @Nullable ChecksumAlgorithm requested) {
        return object.encryption().hasMasterKeyOf(original)
                && (requested == null
                        || compositeAlgorithm(original) == null
                                && ChecksumHeaders.of(original).containsKey(requested.name()));
    }

    /**
     * Returns the attributes of a copy that keeps the data of its source, and with it the key, the parts and the
     * checksums.
     */
    private static Map<String, String> withData(Map<String, String> attributes, ObjectVersion original) {
        Map<String, String> all = new TreeMap<>(attributes);
        original.attributes().forEach((name, value) -> {
            if (name.startsWith(ObjectAttributeNames.CHECKSUM)
                    || name.equals(ObjectAttributeNames.ENCRYPTION_KEY)
                    || name.equals(ObjectAttributeNames.PARTS)) {
                all.put(name, value);
            }
        });
        return all;
    }

    private CompletableFuture<ObjectVersion> replaceMetadata(
            RequestContext call, NewObjectSettings object, ObjectVersion original, Map<String, String> attributes) {
        call.checkSize(original.size());
        NewObjectMetadata draft = object.draft(call, original.size(), ignored -> withData(attributes, original));
        return ServerSideEncryption.ofSource(
                        keys, call, original) // The sender must have the key, as for any other copy.
                .thenCompose(
                        done -> call.objects().replaceMetadata(call.key(), original, draft, WriteConditions.of(call)));
    }

    private static Headers responseHeaders(CopySource source, Map<String, String> attributes) {
        Response response = ServerSideEncryption.writeContext(Response.of(200), attributes);
        source.responseHeaders(attributes).forEach(response::with);
        return response.headers();
    }

    private static Response respond(RequestContext call, CopySource source, ObjectVersion version) {
        XmlWriter xml = XmlWriter.s3("CopyObjectResult")
                .text("LastModified", version.modified())
                .tag("ETag", version.etag());
        ChecksumHeaders.write(xml, version);
        Response response = XmlResponses.xml(xml.end("CopyObjectResult"));
        ExpirationHeaders.write(response, call, version);
        if (call.bucket().versioning() == Versioning.ENABLED) {
            response.with("x-amz-version-id", version.id());
        }
        responseHeaders(source, version.attributes()).forEach(response::with);
        return response;
    }

    /**
     * Returns the algorithm of a version's COMPOSITE checksum, or null. A copy with data of its own has no parts, so it
     * needs a new one.
     */
    private static @Nullable ChecksumAlgorithm compositeAlgorithm(ObjectVersion version) {
        return "COMPOSITE".equals(version.attribute(ObjectAttributeNames.CHECKSUM_TYPE))
                ? ChecksumHeaders.of(version).keySet().stream()
                        .findFirst()
                        .map(ChecksumAlgorithm::valueOf)
                        .orElse(null)
                : null;
    }

    /** Returns whether a header such as x-amz-metadata-directive says REPLACE. The default is COPY. */
    private static boolean directive(Headers headers, String name) {
        String value = headers.get(name, "COPY");
        if (!value.equals("COPY") && !value.equals("REPLACE")) {
            throw S3Exception.ofArgument(name, "Unknown directive.");
        }
        return value.equals("REPLACE");
    }
}
