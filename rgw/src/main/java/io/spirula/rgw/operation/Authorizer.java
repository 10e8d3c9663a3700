package io.spirula.rgw.operation;

import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.ObjectAttributeNames;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.iam.Caller;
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
import io.spirula.rgw.policy.PolicyCache;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.policy.PublicAccessBlock;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authorizes S3 requests against identity policies, bucket policies and ACLs. */
public final class Authorizer {
    /** The name of the bucket attribute that holds the bucket policy in JSON. */
    public static final String POLICY = "policy";

    /**
     * The name of the bucket attribute that records {@code x-amz-confirm-remove-self-bucket-access}. If it is set, the
     * bucket policy can stop even the bucket's owner from reading or changing the policy.
     */
    public static final String POLICY_BINDS_OWNER = "policy-binds-owner";

    /** The name of the bucket attribute that holds the {@link PublicAccessBlock} as text. */
    public static final String PUBLIC_ACCESS_BLOCK = "publicAccessBlock";

    /** The name of the bucket attribute that holds the {@link ObjectOwnership} setting. */
    public static final String OWNERSHIP_CONTROLS = "ownershipControls";

    private final PolicyCache policies = new PolicyCache();

    /**
     * Checks an action on the bucket or the object that a request addresses. Fails with AccessDenied if it is not
     * allowed, and with an error such as NoSuchKey if it needs an object that does not exist.
     *
     * @return the call, with the version that it concerns if the action needs an existing object
     */
    public CompletableFuture<RequestContext> authorize(RequestContext call, Action action) {
        requireKeyAllows(call, action);
        if (action == Action.LIST_ALL_MY_BUCKETS || action == Action.CREATE_BUCKET) {
            Arn bucket = Arn.ofBucket(call.target().tenant(), call.target().bucket());
            if (!isAllowedOwn(call, action, bucket) && !listsClaimedBuckets(call, action, bucket)) {
                throw denied(call, action, bucket);
            }
            return CompletableFuture.completedFuture(call);
        }
        call.bucket(); // fails if it does not exist
        if (!action.needsObject()) {
            require(call, action);
            return CompletableFuture.completedFuture(call);
        }
        boolean isRead = action == Action.GET_OBJECT && call.request().method().equals("GET");
        CompletableFuture<@Nullable ObjectVersion> found = isRead
                ? call.objects().findWithData(call.key(), call.versionId())
                : call.objects().find(call.key(), call.versionId());
        return found.thenApply(version -> {
            RequestContext loaded = call.with(version);
            if (version == null || version.deleteMarker()) {
                throw missing(loaded);
            }
            require(loaded, action);
            return loaded;
        });
    }

    /**
     * Returns whether the caller's identity policies permit an action on its own resources. IAM account members and
     * role sessions need an explicit Allow; for other users it suffices that no policy denies it.
     */
    public boolean isAllowedOwn(RequestContext call, Action action, Arn resource) {
        if (!call.caller().key().allows(action)) {
            return false;
        }
        IdentityWithPolicies requester = call.caller().requester();
        PolicyDecision decision = requester.decide(action, resource, ConditionContextBuilder.of(call));
        return decision == PolicyDecision.ALLOW || decision == PolicyDecision.PASS && !requester.needsPolicy();
    }

    /**
     * Returns the error for a request to an object that does not exist, such as NoSuchKey. A caller without
     * s3:ListBucket gets AccessDenied instead, so that it does not learn which keys exist.
     */
    private S3Exception missing(RequestContext call) {
        Bucket bucket = call.bucket();
        ConditionContext context =
                ConditionContextBuilder.of(call).add("s3:prefix", call.key().utf8());
        Arn resource = Arn.ofBucket(bucket.tenant(), bucket.name());
        if (!call.caller().isAdministrator()
                && !call.caller()
                        .requester()
                        .mayAccess(settings(bucket), null, Action.LIST_BUCKET, resource, context)) {
            return S3Error.ACCESS_DENIED
                    .exception()
                    .because(() -> "The object does not exist. "
                            + new DenialReason(call.caller().requester(), Action.LIST_BUCKET, resource, context)
                                    .text(settings(bucket)));
        }
        boolean current = call.versionId() == null;
        ObjectVersion marker = call.version();
        if (marker == null) {
            return new S3Exception(current ? S3Error.NO_SUCH_KEY : S3Error.NO_SUCH_VERSION)
                    .with("Key", call.key().utf8())
                    .withHeader("x-amz-delete-marker", "false");
        }
        if (!current && call.headers().has("x-amz-copy-source")) {
            return S3Error.INVALID_REQUEST.exception("A delete marker cannot be copied.");
        }
        return new S3Exception(current ? S3Error.NO_SUCH_KEY : S3Error.METHOD_NOT_ALLOWED)
                .with("Key", call.key().utf8())
                .withHeader("x-amz-delete-marker", "true")
                .withHeader("x-amz-version-id", marker.id());
    }

    /** Fails if the bucket's owner is suspended, unless an administrator sends the request. */
    public CompletableFuture<Void> checkOwner(RequestContext call) {
        Bucket bucket = call.found();
        User sender = call.caller().ownUser();
        if (bucket == null || sender != null && (sender.id().equals(bucket.owner()) || sender.isAdministrator())) {
            return CompletableFuture.allOf();
        }
        return call.users().find(bucket.owner()).thenAccept(owner -> {
            S3Error.USER_SUSPENDED.throwIf(owner != null && owner.suspended());
        });
    }

    /**
     * Authorizes an action on the bucket and object version of a request.
     *
     * @throws S3Exception with AccessDenied if it is not allowed
     */
    public void require(RequestContext call, Action action) {
        if (!isAllowed(call, action)) {
            throw denied(call, action);
        }
        call.authorizations().add(changed -> require(changed, action));
    }

    private static void requireKeyAllows(RequestContext call, Action action) {
        if (!call.caller().key().allows(action)) {
            throw deniedByKey(action);
        }
    }

    private static S3Exception deniedByKey(Action action) {
        return S3Exception.denied("The user's op_mask or the subuser's permissions exclude " + action + ".");
    }

    /** Returns AccessDenied for an action on the request's bucket or object, with the reason for the ops log. */
    public S3Exception denied(RequestContext call, Action action) {
        return call.caller().key().allows(action)
                ? deniedIn(call, exact(call, action), ConditionContextBuilder.of(call, action))
                : deniedByKey(action);
    }

    private S3Exception deniedIn(RequestContext call, Action action, ConditionContext context) {
        DenialReason reason = new DenialReason(call.caller().requester(), action, resource(call), context);
        return S3Error.ACCESS_DENIED.exception().because(() -> reason.text(settings(call.bucket())));
    }

    /** Returns AccessDenied for an action on a resource outside of buckets, with the reason for the ops log. */
    public static S3Exception denied(RequestContext call, Action action, Arn resource) {
        DenialReason reason =
                new DenialReason(call.caller().requester(), action, resource, ConditionContextBuilder.of(call));
        return S3Error.ACCESS_DENIED.exception().because(() -> reason.text(null));
    }

    /**
     * Checks that the caller could be allowed an action on at least one object or version of the bucket.
     *
     * @throws S3Exception with AccessDenied otherwise
     */
    public void requireForAnyKey(RequestContext call, Action action) {
        requireKeyAllows(call, action);
        BucketAccessSettings bucket = settings(call.bucket());
        IdentityWithPolicies requester = call.caller().requester();
        if (!call.caller().isAdministrator()
                && !requester.couldAccess(bucket, action)
                && !requester.couldAccess(bucket, action.ofVersion())) {
            throw denied(call, action);
        }
    }

    /** Returns whether the sender may do an action on the request's bucket and version. */
    public boolean isAllowed(RequestContext call, Action action) {
        ObjectVersion version = call.version();
        return isAllowed(
                call, action, version == null ? null : AccessControlList.ofStored(version.acl(), version.owner()));
    }

    /** Returns whether the sender may do an action on the request's object, which has the given ACL. */
    public boolean isAllowed(RequestContext call, Action action, @Nullable AccessControlList objectAcl) {
        if (!call.caller().key().allows(action)) {
            return false;
        }
        Bucket bucket = call.bucket();
        IdentityWithPolicies requester = call.caller().requester();
        return call.caller().isAdministrator()
                || requester.mayAccess(
                        settings(bucket),
                        objectAcl,
                        exact(call, action),
                        resource(call),
                        ConditionContextBuilder.of(call, action));
    }

    /** Returns whether the sender may do an action only because of an ACL. The action must be allowed. */
    public boolean needsAcl(RequestContext call, Action action) {
        IdentityWithPolicies requester = call.caller().requester();
        return !call.caller().isAdministrator()
                && requester.needsAcl(
                        settings(call.bucket()),
                        exact(call, action),
                        resource(call),
                        ConditionContextBuilder.of(call, action));
    }

    /** Returns the versioned form of an action, such as s3:GetObjectVersion, if the request has a version ID. */
    private static Action exact(RequestContext call, Action action) {
        return call.versionId() == null ? action : action.ofVersion();
    }

    private static Arn resource(RequestContext call) {
        Bucket bucket = call.bucket();
        return call.key().isEmpty()
                ? Arn.ofBucket(bucket.tenant(), bucket.name())
                : Arn.ofObject(bucket.tenant(), bucket.name(), call.key().utf8());
    }

    /**
     * Authorizes an action on a resource that is neither a bucket nor an object, such as a user.
     *
     * @throws S3Exception with AccessDenied unless a policy allows it
     */
    public void require(RequestContext call, Action action, Arn resource) {
        requireKeyAllows(call, action);
        if (call.caller().requester().decide(action, resource, ConditionContextBuilder.of(call))
                != PolicyDecision.ALLOW) {
            throw denied(call, action, resource);
        }
    }

    /** Returns the settings of a bucket that decide who may use it. */
    public BucketAccessSettings settings(Bucket bucket) {
        String policy = bucket.document(POLICY);
        String block = bucket.document(PUBLIC_ACCESS_BLOCK);
        String ownership = bucket.document(OWNERSHIP_CONTROLS);
        return new BucketAccessSettings(
                AccessControlList.ofStored(bucket.acl(), bucket.owner()),
                policy == null ? null : policies.ofBucket(policy, bucket.tenant(), bucket.name()),
                bucket.document(POLICY_BINDS_OWNER) != null,
                block == null ? PublicAccessBlock.NONE : PublicAccessBlock.of(block),
                ownership == null
                        ? ObjectOwnership.OBJECT_WRITER
                        : Objects.requireNonNull(ObjectOwnership.named(ownership)));
    }

    /** Fails with AccessDenied if a policy explicitly denies an implied action, such as tagging during an upload. */
    public void requireNotDenied(RequestContext call, Action action) {
        failIfDenied(call, action);
        call.authorizations().add(changed -> failIfDenied(changed, action));
    }

    private void failIfDenied(RequestContext call, Action action) {
        if (!call.caller().isAdministrator()
                && call.caller()
                        .requester()
                        .isDenied(settings(call.bucket()), action, resource(call), ConditionContextBuilder.of(call))) {
            throw deniedIn(call, action, ConditionContextBuilder.of(call));
        }
    }

    /**
     * Authorizes a copy again with the source's tags as {@code s3:RequestObjectTag}, which S3 defines as the tags that
     * are added to the object. Fails with AccessDenied.
     */
    public void requireForCopiedTags(RequestContext call, Map<String, String> tags) {
        if (call.caller().isAdministrator()) {
            return;
        }
        IdentityWithPolicies requester = call.caller().requester();
        BucketAccessSettings bucket = settings(call.bucket());
        Arn object = resource(call);
        Supplier<ConditionContext> context = () -> ConditionContextBuilder.ofCopy(call, tags);
        if (!requester.mayAccess(bucket, null, Action.PUT_OBJECT, object, context.get())) {
            throw deniedIn(call, Action.PUT_OBJECT, context.get());
        }
        if (requester.isDenied(bucket, Action.PUT_OBJECT_TAGGING, object, context.get())) {
            throw deniedIn(call, Action.PUT_OBJECT_TAGGING, context.get());
        }
        call.authorizations().add(changed -> requireForCopiedTags(changed, tags));
    }

    /**
     * Fails with AccessDenied if a policy explicitly denies an action. If the request has a version ID, checks the
     * versioned form of the action, such as s3:GetObjectVersion.
     */
    public void requireNotDeniedForVersion(RequestContext call, Action action) {
        requireNotDenied(call, exact(call, action));
    }

    /**
     * Fails with AccessDenied if a policy denies deleting or overwriting an object because of the object's existing
     * tags. The normal authorization of these actions cannot check that, because it runs before the object is read.
     */
    public void requireNotDeniedByTags(RequestContext call, Action action, @Nullable ObjectVersion present) {
        if (present == null || present.attribute(ObjectAttributeNames.TAGS) == null) {
            return;
        }
        if (call.caller().requester().asksForExistingTags(settings(call.bucket()))) {
            failIfDenied(call.with(present), exact(call, action));
        }
        call.authorizations().add(changed -> requireNotDeniedByTags(changed, action, present));
    }

    /**
     * Fails with AccessDenied if the caller's identity policies explicitly deny an action that is implied by creating a
     * resource, such as setting the ACL of a new bucket.
     */
    public void requireNotDenied(RequestContext call, Action action, Arn created) {
        if (!call.caller().isAdministrator()
                && call.caller().requester().decide(action, created, ConditionContextBuilder.of(call))
                        == PolicyDecision.DENY) {
            throw denied(call, action, created);
        }
    }

    /** Returns whether a session whose token has named its policies lists buckets. As on MinIO, that needs no Allow. */
    private static boolean listsClaimedBuckets(RequestContext call, Action action, Arn resource) {
        Caller caller = call.caller();
        return action == Action.LIST_ALL_MY_BUCKETS
                && caller.isSessionWithoutRole()
                && caller.ownUser() == null
                && caller.requester().decide(action, resource, ConditionContextBuilder.of(call)) != PolicyDecision.DENY;
    }
}
