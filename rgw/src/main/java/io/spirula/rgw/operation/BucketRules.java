package io.spirula.rgw.operation;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.BucketAccessSettings;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.DenialReason;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rules of {@link Authorizer#judge} for buckets and objects. Each returns the denial, or null. */
record BucketRules(RequestContext call) {
    @Nullable
    S3Exception allowed(Action action) {
        ObjectVersion version = call.version();
        return allowed(
                action, version == null ? null : Authorizer.objectAcl(call.bucket(), version.acl(), version.owner()));
    }

    @Nullable
    S3Exception allowed(Action action, @Nullable AccessControlList objectAcl) {
        S3Exception byKey = new IdentityRules(call).keyAllows(action);
        if (byKey != null) {
            return byKey;
        }
        return followsMinio()
                ? allowedOnMinio(action, objectAcl)
                : allowed(call.versioned(action), objectAcl, () -> ConditionContextBuilder.of(call, action));
    }

    private @Nullable S3Exception allowed(
            Action action, @Nullable AccessControlList objectAcl, Supplier<ConditionContext> conditions) {
        return call.caller().isAdministrator()
                        || requester()
                                .mayAccess(
                                        settings(),
                                        objectAcl,
                                        action,
                                        call.target().arn(),
                                        conditions.get())
                ? null
                : denial(action, conditions);
    }

    private boolean followsMinio() {
        return AccessRules.of(call) == AccessRules.MINIO;
    }

    /** Judges an action by MinIO's rules, where they cannot be written as a policy. */
    private @Nullable S3Exception allowedOnMinio(Action action, @Nullable AccessControlList objectAcl) {
        Supplier<ConditionContext> conditions = () -> ConditionContextBuilder.of(call, action);
        boolean ignoresAcls = settings().ownership() == ObjectOwnership.ACLS_IGNORED;
        if (ignoresAcls && (action == Action.GET_OBJECT_ACL || action == Action.PUT_OBJECT_ACL)) {
            Action needed = action == Action.GET_OBJECT_ACL ? Action.GET_BUCKET_POLICY : Action.PUT_BUCKET_POLICY;
            return isDeniedByS3Policy(call.versioned(action), conditions)
                    ? denial(action, conditions)
                    : mayOnBucket(needed, conditions.get()) ? null : denial(needed, conditions);
        }
        if (action == Action.LIST_BUCKET_VERSIONS
                && bothFollowMinio()
                && !isDeniedByS3Policy(action, conditions)
                && mayOnBucket(Action.LIST_BUCKET, conditions.get())) {
            return null;
        }
        if (action == Action.PUT_OBJECT_RETENTION
                && call.user() == null
                && call.query().has("retention")) {
            return denial(action, conditions);
        }
        S3Exception denial = allowed(call.versioned(action), objectAcl, conditions);
        // Session policies are not translated, and their authors expect a Deny to include versions.
        boolean ofVersion = call.versioned(action) != action && action != Action.GET_OBJECT_ATTRIBUTES;
        return denial == null && ofVersion ? notDenied(action, conditions) : denial;
    }

    private boolean mayOnBucket(Action action, ConditionContext conditions) {
        return call.caller().isAdministrator()
                || requester().mayAccess(settings(), null, action, bucketArn(), conditions);
    }

    private Arn bucketArn() {
        return Arn.ofBucket(call.bucket().tenant(), call.bucket().name());
    }

    /** MinIO's rules may allow more than those of S3 only if both the sender and the bucket follow them. */
    private boolean bothFollowMinio() {
        return followsMinio() && AccessRules.of(call.bucket()) == AccessRules.MINIO;
    }

    /** Returns whether a bucket policy that was not imported denies an action. MinIO's rules cannot lift that. */
    private boolean isDeniedByS3Policy(Action action, Supplier<ConditionContext> conditions) {
        return !call.caller().isAdministrator()
                && AccessRules.ofPolicy(call.bucket()) == AccessRules.S3
                && new IdentityWithPolicies(requester().identity(), List.of(), List.of())
                        .isDenied(settings(), action, call.target().arn(), conditions.get());
    }

    @Nullable
    S3Exception allowedOnAnyKey(Action action) {
        S3Exception byKey = new IdentityRules(call).keyAllows(action);
        if (byKey != null) {
            return byKey;
        }
        BucketAccessSettings bucket = settings();
        return call.caller().isAdministrator()
                        || requester().couldAccess(bucket, action)
                        || requester().couldAccess(bucket, action.ofVersion())
                ? null
                : denial(action, this::conditions);
    }

    @Nullable
    S3Exception allowedByIdentityPolicy(Action action) {
        if (followsMinio()) { // MinIO asks whether the top level of the bucket may be listed.
            return allowed(action, null, () -> conditions().add("s3:prefix", "").add("s3:delimiter", "/"));
        }
        return requester().decide(action, call.target().arn(), conditions()) == PolicyDecision.ALLOW
                ? allowed(action)
                : denial(action, this::conditions);
    }

    @Nullable
    S3Exception notDenied(Action action) {
        // MinIO asks for no action on the tags of an upload or a copy. An ACL is judged only where it takes effect.
        return bothFollowMinio() && action != Action.PUT_OBJECT_ACL && !isDeniedByS3Policy(action, this::conditions)
                ? null
                : notDenied(action, this::conditions);
    }

    private @Nullable S3Exception notDenied(Action action, Supplier<ConditionContext> conditions) {
        if (action == Action.PUT_OBJECT_TAGGING && requester().asksForExistingTags(settings())) {
            return allowed(action, null, conditions); // The tags decide who may read the object.
        }
        return !call.caller().isAdministrator()
                        && requester()
                                .isDenied(settings(), action, call.target().arn(), conditions.get())
                ? denial(action, conditions)
                : null;
    }

    @Nullable
    S3Exception notDeniedByTags(Action action, ObjectVersion version) {
        return requester().asksForExistingTags(settings())
                ? new BucketRules(call.with(version))
                        .notDenied(call.versioned(action), () -> ConditionContextBuilder.of(call.with(version)))
                : null;
    }

    @Nullable
    S3Exception copiedTags(Map<String, String> tags) {
        Supplier<ConditionContext> conditions = () -> ConditionContextBuilder.ofCopy(call, tags);
        if (bothFollowMinio()
                && !isDeniedByS3Policy(Action.PUT_OBJECT, conditions)
                && !isDeniedByS3Policy(Action.PUT_OBJECT_TAGGING, conditions)) {
            return null;
        }
        S3Exception denial = allowed(Action.PUT_OBJECT, null, conditions);
        return denial != null ? denial : notDenied(Action.PUT_OBJECT_TAGGING, conditions);
    }

    @Nullable
    S3Exception missingObject(Action needed) {
        if (followsMinio()) {
            return allowed(needed, null);
        }
        ConditionContext conditions = conditions().add("s3:prefix", call.key().utf8());
        Arn bucket = bucketArn();
        if (mayOnBucket(Action.LIST_BUCKET, conditions)) {
            return null;
        }
        DenialReason reason = new DenialReason(requester(), Action.LIST_BUCKET, bucket, conditions);
        return S3Error.ACCESS_DENIED.exception().because(() -> "The object does not exist. " + reason.text(settings()));
    }

    private S3Exception denial(Action action, Supplier<ConditionContext> conditions) {
        return S3Error.ACCESS_DENIED
                .exception()
                .because(() ->
                        new DenialReason(requester(), action, call.target().arn(), conditions.get()).text(settings()));
    }

    private IdentityWithPolicies requester() {
        return call.caller().requester();
    }

    private BucketAccessSettings settings() {
        return call.access().settings(call.bucket(), requester().identity());
    }

    private ConditionContext conditions() {
        return ConditionContextBuilder.of(call);
    }
}
