package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Arn;
import org.jspecify.annotations.Nullable;

/**
 * The bucket and the object that a request addresses.
 *
 * @param tenant the tenant that the bucket belongs to
 * @param bucket the bucket's name; empty for requests to the service
 * @param key the object's key; empty for requests to a bucket
 * @param versionId the id of the version; null if the request is for the current one
 */
public record RequestTarget(
        String tenant, String bucket, Bytes key, @Nullable String versionId) {
    /** The maximum length of {@code tenant:bucket} in a request, far above that of any valid name. */
    private static final int MAX_NAME_CHARS = 512;

    /**
     * Returns the target that a request names. The tenant may precede the bucket's name: {@code tenant:bucket}.
     *
     * @param sendersTenant the tenant of a bucket's name without a colon
     */
    public static RequestTarget of(String sendersTenant, String bucket, Bytes key, @Nullable String versionId) {
        S3Error.INVALID_BUCKET_NAME.throwIf(bucket.length() > MAX_NAME_CHARS);
        int colon = bucket.indexOf(':');
        String tenant = colon < 0 ? sendersTenant : bucket.substring(0, colon);
        return new RequestTarget(tenant, bucket.substring(colon + 1), key, versionId);
    }

    /** Returns the current version of another object of the bucket. */
    public RequestTarget withKey(Bytes other) {
        return new RequestTarget(tenant, bucket, other, null);
    }

    public boolean isService() {
        return bucket.isEmpty();
    }

    public boolean isBucket() {
        return !bucket.isEmpty() && key.isEmpty();
    }

    /** Parses the header x-amz-copy-source. Fails with InvalidArgument. */
    public static RequestTarget ofCopySource(String sendersTenant, Headers headers) {
        String path = Headers.decode(headers.get("x-amz-copy-source", ""));
        int query = path.indexOf("?versionId=");
        String version = query < 0 ? null : RequestText.decode(path.substring(query + "?versionId=".length()), false);
        String decoded = RequestText.decode(query < 0 ? path : path.substring(0, query), false);
        String whole = decoded.startsWith("/") ? decoded.substring(1) : decoded;
        int slash = whole.indexOf('/');
        if (slash <= 0 || slash == whole.length() - 1) {
            throw S3Exception.ofArgument("x-amz-copy-source", "The copy source must have the form bucket/key.");
        }
        return of(sendersTenant, whole.substring(0, slash), Bytes.of(whole.substring(slash + 1)), version);
    }

    /** Returns the ARN of the bucket or the object. */
    public Arn arn() {
        return key.isEmpty() ? Arn.ofBucket(tenant, bucket) : Arn.ofObject(tenant, bucket, key.utf8());
    }
}
