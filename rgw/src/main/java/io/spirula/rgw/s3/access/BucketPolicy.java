package io.spirula.rgw.s3.access;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PublicAccessBlock;
import io.spirula.rgw.storage.Bucket;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Reads, replaces and removes the policy of a bucket, and tells whether the bucket is public. */
public final class BucketPolicy {
    /** The maximum size of a bucket policy, as on Amazon S3. */
    private static final int MAX_BYTES = 20 << 10;

    private BucketPolicy() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        String policy = call.bucketDocument(Authorizer.POLICY, S3Error.NO_SUCH_BUCKET_POLICY);
        return CompletableFuture.completedFuture(Response.of(200, "application/json", Bytes.of(policy)));
    }

    /** Handles PutBucketPolicy. The policy has the meaning that Amazon S3 gives it, in every bucket. */
    public static CompletableFuture<Response> put(RequestContext call) {
        return put(
                call,
                AccessRules.S3,
                policy -> policy.requireEffectiveDenials(call.bucket().name()));
    }

    /** Stores the imported policy in a request's body, which is written for these rules. */
    public static CompletableFuture<Response> put(RequestContext call, AccessRules rules) {
        return put(call, rules, UnaryOperator.identity());
    }

    private static CompletableFuture<Response> put(
            RequestContext call, AccessRules rules, UnaryOperator<PolicyDocument> check) {
        boolean bindsOwner = "true".equalsIgnoreCase(call.headers().get("x-amz-confirm-remove-self-bucket-access"));
        return call.document().thenCompose(body -> {
            requireSize(body);
            PolicyDocument policy =
                    check.apply(meaning(body.utf8(), rules, call.bucket())).requireKnownKeys(S3Error.MALFORMED_POLICY);
            return call.bind(policy.principalNames())
                    .thenCompose(bindings ->
                            call.updateBucket(204, bucket -> with(bucket, body.utf8(), rules, bindings, bindsOwner)));
        });
    }

    /** Parses a new policy like {@link PolicyDocument#ofBucket}, and checks its size. */
    public static PolicyDocument parse(Bytes text, String tenant, String bucket) {
        requireSize(text);
        return PolicyDocument.ofBucket(text.utf8(), tenant, bucket);
    }

    private static void requireSize(Bytes text) {
        S3Error.MALFORMED_POLICY.throwIf(text.size() > MAX_BYTES, "A policy has at most " + MAX_BYTES + " bytes.");
    }

    /** Parses a policy of a bucket that is written for these rules. */
    public static PolicyDocument meaning(String text, AccessRules rules, Bucket bucket) {
        return PolicyDocument.ofBucket(rules.bucketPolicy(text), bucket.tenant(), bucket.name());
    }

    /** Returns a bucket with a new policy. Fails with AccessDenied if its public access block refuses the policy. */
    public static Bucket with(
            Bucket bucket, String text, AccessRules rules, PrincipalBindings bindings, boolean bindsOwner) {
        PolicyDocument policy = meaning(text, rules, bucket);
        PublicAccessBlock.of(bucket.documents().getOrDefault(Authorizer.PUBLIC_ACCESS_BLOCK, ""))
                .requireAllowed(policy);
        return rules.storedForPolicyOf(bucket.withDocument(Authorizer.POLICY, text))
                .withDocument(Authorizer.POLICY_BINDS_OWNER, bindsOwner ? "true" : null)
                .withDocument(
                        Authorizer.POLICY_BINDINGS,
                        bindings.keeping(bucket.document(Authorizer.POLICY_BINDINGS), policy)
                                .toStored());
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(204, BucketPolicy::without);
    }

    /** Returns a bucket without its policy. */
    public static Bucket without(Bucket bucket) {
        return AccessRules.S3
                .storedForPolicyOf(bucket.withDocument(Authorizer.POLICY, null))
                .withDocument(Authorizer.POLICY_BINDS_OWNER, null)
                .withDocument(Authorizer.POLICY_BINDINGS, null);
    }

    /** Handles GetBucketPolicyStatus: reports whether the ACL or the policy makes the bucket public. */
    public static CompletableFuture<Response> status(RequestContext call) {
        return XmlResponses.answer(
                "PolicyStatus",
                xml -> xml.text(
                        "IsPublic", call.access().settings(call.bucket()).isPublic()));
    }
}
