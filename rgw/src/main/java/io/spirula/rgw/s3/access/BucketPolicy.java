package io.spirula.rgw.s3.access;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.PolicyDocument;
import java.util.concurrent.CompletableFuture;

/** Reads, replaces and removes the policy of a bucket, and tells whether the bucket is public. */
public final class BucketPolicy {
    /** The maximum size of a bucket policy, as on Amazon S3. */
    private static final int MAX_BYTES = 20 << 10;

    private BucketPolicy() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        String policy = call.bucketDocument(Authorizer.POLICY, S3Error.NO_SUCH_BUCKET_POLICY);
        return CompletableFuture.completedFuture(Response.of(200, "application/json", Bytes.of(policy)));
    }

    public static CompletableFuture<Response> put(RequestContext call) {
        boolean bindsOwner = "true".equalsIgnoreCase(call.headers().get("x-amz-confirm-remove-self-bucket-access"));
        return call.document().thenCompose(body -> {
            S3Error.MALFORMED_POLICY.throwIf(body.size() > MAX_BYTES, "A policy has at most " + MAX_BYTES + " bytes.");
            PolicyDocument policy = call.requireSupported(
                    PolicyDocument.ofBucket(
                            body.utf8(), call.bucket().tenant(), call.bucket().name()),
                    S3Error.MALFORMED_POLICY);
            return call.bind(policy.principalNames())
                    .thenCompose(bindings -> call.updateBucket(204, bucket -> {
                        call.access().settings(bucket).block().requireAllowed(policy);
                        return bucket.withDocument(Authorizer.POLICY, policy.text())
                                .withDocument(Authorizer.POLICY_BINDS_OWNER, bindsOwner ? "true" : null)
                                .withDocument(
                                        Authorizer.POLICY_BINDINGS,
                                        bindings.keeping(bucket.document(Authorizer.POLICY_BINDINGS), policy)
                                                .toStored());
                    }));
        });
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(
                204,
                bucket -> bucket.withDocument(Authorizer.POLICY, null)
                        .withDocument(Authorizer.POLICY_BINDS_OWNER, null)
                        .withDocument(Authorizer.POLICY_BINDINGS, null));
    }

    /** Handles GetBucketPolicyStatus: reports whether the ACL or the policy makes the bucket public. */
    public static CompletableFuture<Response> status(RequestContext call) {
        return XmlResponses.answer(
                "PolicyStatus",
                xml -> xml.text(
                        "IsPublic", call.access().settings(call.bucket()).isPublic()));
    }
}
