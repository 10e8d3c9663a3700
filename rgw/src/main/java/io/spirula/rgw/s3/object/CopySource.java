package io.spirula.rgw.s3.object;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.TargetAuthorization;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.configuration.RequestPayment;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.Versioning;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The version that a copy reads: the header x-amz-copy-source. */
public record CopySource(
        BucketObjects objects,
        Bucket bucket,
        Bytes key,
        @Nullable String versionId,
        ObjectVersion version) {
    private static final String HEADER = "x-amz-copy-source";

    /**
     * Returns the headers of a copy's response that are known before the data is copied.
     *
     * @param attributes the attributes of the new version or the upload
     */
    public Headers responseHeaders(Map<String, String> attributes) {
        Response response = ServerSideEncryption.write(Response.of(200), attributes);
        if (bucket.versioning() != Versioning.OFF) {
            response.with("x-amz-copy-source-version-id", version.id());
        }
        return response.headers();
    }

    /**
     * Passes a range of the data, decrypted, to {@code use}. Closes the stream afterwards, also if the copy was refused
     * before it read anything: an open stream holds memory that no budget counts.
     *
     * @param wanted the algorithm of a checksum to compute, or null
     */
    public <T> CompletableFuture<T> read(
            EncryptionKeys keys,
            RequestContext call,
            long from,
            long length,
            @Nullable ChecksumAlgorithm wanted,
            Function<ChecksummedBody, CompletableFuture<T>> use) {
        call.checkSize(length);
        List<ChecksumAlgorithm> algorithms = wanted == null ? List.of() : List.of(wanted);
        return ServerSideEncryption.ofSource(keys, call, version)
                .thenCompose(dataKey -> objects.read(key, version, dataKey, from, length))
                .thenApply(data -> new ChecksummedBody(data, new Headers(), new Headers(), algorithms))
                .thenCompose(body ->
                        FutureFailures.attempt(() -> use.apply(body)).whenComplete((unused, ignored) -> body.close()));
    }

    /** Returns the version with its list of parts, for a copy that shares its data. The sender must have its key. */
    public CompletableFuture<RecordedVersion> recorded(EncryptionKeys keys, RequestContext call, long length) {
        call.checkSize(length);
        return ServerSideEncryption.ofSource(keys, call, version)
                .thenCompose(dataKey -> objects.shareable(key, version));
    }

    /** Fails with {@link VersionReplacedException} if the header now names another version, or other metadata. */
    CompletableFuture<Void> requireUnchanged() {
        return objects.find(key, versionId).thenAccept(now -> {
            if (!version.isSameAs(now)) {
                throw new VersionReplacedException();
            }
        });
    }

    /** Finds the source, and checks that the sender may read it and that the copy's conditions hold. */
    public static CompletableFuture<CopySource> find(RequestContext call) {
        RequestTarget target = RequestTarget.ofCopySource(call.tenant(), call.headers());
        return call.buckets().find(target.tenant(), target.bucket()).thenCompose(bucket -> {
            if (bucket == null) {
                throw S3Error.NO_SUCH_BUCKET.ofBucket(target.bucket());
            }
            if (call.location(bucket).elsewhere() != null) {
                throw S3Error.INVALID_REQUEST.exception("The source bucket is in another zone group.");
            }
            if (!bucket.owner().equals(call.headers().get("x-amz-source-expected-bucket-owner", bucket.owner()))) {
                throw S3Exception.denied("The source has another owner than x-amz-source-expected-bucket-owner.");
            }
            RequestContext read = call.at(target, bucket);
            RequestPayment.requireConsent(read);
            return call.access()
                    .checkOwner(read)
                    .thenCompose(x -> TargetAuthorization.require(read, Action.GET_OBJECT))
                    .thenApply(source -> {
                        if (GetObject.failedCondition(call.headers(), HEADER + "-", source.object()) != null) {
                            throw S3Error.PRECONDITION_FAILED.exception();
                        }
                        return new CopySource(
                                source.objects(), bucket, target.key(), target.versionId(), source.object());
                    });
        });
    }
}
