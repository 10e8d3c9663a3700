package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.BucketAccessSettings;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.policy.PolicyCache;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PublicAccessBlock;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The decision point of S3, IAM, STS, topics and the Admin API. Only this class and its rules evaluate policies, ACLs
 * and admin capabilities. Operations reach it through {@link RequestContext#require}.
 */
public final class Authorizer {
    /** The name of the bucket attribute that holds the bucket policy in JSON. */
    public static final String POLICY = "policy";

    /** The name of the bucket attribute that holds the {@link PrincipalBindings} of the bucket policy. */
    public static final String POLICY_BINDINGS = "policy-bindings";

    /**
     * The name of the bucket attribute that records {@code x-amz-confirm-remove-self-bucket-access}. If it is set, the
     * bucket policy can stop even the bucket's owner from reading or changing the policy.
     */
    public static final String POLICY_BINDS_OWNER = "policy-binds-owner";

    /** The name of the bucket attribute that holds the {@link PublicAccessBlock} as text. */
    public static final String PUBLIC_ACCESS_BLOCK = "publicAccessBlock";

    /** The name of the bucket attribute that holds the {@link ObjectOwnership} setting. */
    public static final String OWNERSHIP_CONTROLS = "ownershipControls";

    /** The name of the bucket attribute with the name and the ID of the bucket that was chosen for its log. */
    private static final String LOG_TARGET = "logging-target";

    private final PolicyCache policies = new PolicyCache();

    /**
     * Decides whether the caller has a right. Returns null if it has, and otherwise the error for the client.
     *
     * @throws IllegalStateException if the request's operation has not declared the action
     */
    @Nullable
    S3Exception judge(RequestContext call, Right right) {
        DeclaredRights declared = call.authorization().declared();
        if (!declared.includes(right)) {
            throw new IllegalStateException(declared.name() + " has not declared " + right.actionName());
        }
        BucketRules bucket = new BucketRules(call);
        IdentityRules identity = new IdentityRules(call);
        return switch (right) {
            case Right.KeyAllows key -> identity.keyAllows(key.needed());
            case Right.OnTarget on -> bucket.allowed(on.action());
            case Right.OnUpload on -> bucket.allowed(on.action(), on.acl());
            case Right.OnAnyKey on -> bucket.allowedOnAnyKey(on.action());
            case Right.ByIdentityPolicy by -> bucket.allowedByIdentityPolicy(by.action());
            case Right.NotDenied implied -> bucket.notDenied(implied.action());
            case Right.NotDeniedByTags tagged -> bucket.notDeniedByTags(tagged.action(), tagged.version());
            case Right.CopiedTags copied -> bucket.copiedTags(copied.tags());
            case Right.MissingObject missing -> bucket.missingObject(missing.needed());
            case Right.OnOwnBuckets on -> identity.ownBuckets(on.action());
            case Right.NotDeniedOnNew implied -> identity.notDeniedOnNew(implied.action(), implied.resource());
            case Right.AllowedOnNew needed -> identity.allowedOnNew(needed.action(), needed.resource());
            case Right.OnEntity entity -> identity.entity(entity);
            case Right.NewKeyOf key -> identity.newKey(key.user());
            case Right.PassedRole role -> identity.passRole(role.resource());
            case Right.OwnSession session -> identity.ownSession(session.action(), session.resource());
            case Right.TrustedBy role -> identity.trust(role);
            case Right.ClaimedPolicies claimed -> identity.claimedPolicies(claimed);
            case Right.OnKmsKey key -> identity.kmsKey(key);
            case Right.OnTopic topic -> identity.topic(topic);
            case Right.Capability capability -> identity.capability(capability);
            case Right.AdminFlag set -> identity.adminFlag(set.flag());
            case Right.OfEveryUser unused -> identity.only(Right.Only.SIGNED_BY_USER);
            case Right.ByLocalTool unused -> null;
            case Right.Only kind -> identity.only(kind);
        };
    }

    /** Returns the error for a role that does not trust the sender, or does not exist. */
    public static S3Exception notTrusted(RequestContext call, Arn role) {
        String action = call.authorization().declared().name();
        return S3Error.ACCESS_DENIED.exception("The sender is not authorized to perform " + action + " on " + role
                + ". The role must exist and trust the sender. For a session without a role, send no RoleArn, or one"
                + " outside of AWS such as arn:minio:iam:::role/none.");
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

    /** Returns whether the sender is exempt from the limits that hold for ordinary users. */
    public static boolean isAdministrator(Caller caller) {
        return caller.isAdministrator();
    }

    /** Returns whether a user has an administrator's rights outside of any request. A missing one has none. */
    public static boolean isAdministrator(@Nullable User user) {
        return user != null && user.isAdministrator();
    }

    /** Returns a bucket whose log no stranger can take over by reusing the name of its target; null lifts that. */
    public static Bucket withLogTarget(Bucket source, @Nullable Bucket target) {
        return source.withDocument(LOG_TARGET, target == null ? null : target.qualifiedName() + " " + target.id());
    }

    /** Returns whether a bucket lets the logging service write the log of another one, outside of any request. */
    public boolean acceptsLogs(Bucket target, Bucket source, String prefix) {
        String chosen = source.documents().getOrDefault(LOG_TARGET, "");
        boolean isRecreated = chosen.startsWith(target.qualifiedName() + " ") && !chosen.endsWith(" " + target.id());
        if (isRecreated && !source.owner().equals(target.owner())) {
            return false;
        }
        ConditionContext context = new ConditionContext()
                .add(
                        "aws:SourceArn",
                        Arn.ofBucket(source.tenant(), source.name()).toString())
                .add("aws:SourceAccount", source.owner())
                .add("aws:PrincipalIsAWSService", "true");
        Arn resource = Arn.ofObject(target.tenant(), target.name(), prefix);
        // Any user can have the service write, so a grant to it in an ACL means only the owner's own logs.
        BucketAccessSettings settings =
                settings(source.owner().equals(target.owner()) ? target : target.withAcl(Bytes.EMPTY));
        return new IdentityWithPolicies(Identity.Service.LOGGING, List.of(), List.of())
                .mayAccess(settings, null, Action.PUT_OBJECT, resource, context);
    }

    /** Returns whether the sender may do an action only because of an ACL. The action must be allowed. */
    public boolean needsAcl(RequestContext call, Action action) {
        IdentityWithPolicies requester = call.caller().requester();
        return !call.caller().isAdministrator()
                && requester.needsAcl(
                        settings(call.bucket(), requester.identity()),
                        call.versioned(action),
                        call.target().arn(),
                        ConditionContextBuilder.of(call, action));
    }

    /** Decodes the ACL of an object or an upload, with the bindings of its bucket's former owners. */
    public static AccessControlList objectAcl(Bucket bucket, Bytes stored, String owner) {
        AccessControlList acl = AccessControlList.ofStored(stored, owner);
        String former = bucket.document(PrincipalBindings.OF_FORMER_OWNERS);
        return former == null
                ? acl
                : acl.withBindings(PrincipalBindings.join(List.of(acl.bindings(), new PrincipalBindings(former))));
    }

    /** Returns the settings of a bucket that decide who may use it. */
    public BucketAccessSettings settings(Bucket bucket) {
        return settings(bucket, Caller.ANONYMOUS.identity());
    }

    /** Returns the settings without the policy's grants to earlier holders of an identity's names. */
    BucketAccessSettings settings(Bucket bucket, Identity identity) {
        PrincipalBindings bindings = PrincipalBindings.ofStored(bucket.document(POLICY_BINDINGS));
        String policy = bucket.document(POLICY);
        String block = bucket.document(PUBLIC_ACCESS_BLOCK);
        String ownership = bucket.document(OWNERSHIP_CONTROLS);
        return new BucketAccessSettings(
                AccessControlList.ofStored(bucket.acl(), bucket.owner()),
                policy == null ? null : parse(policy, bucket).forIdentity(identity, bindings),
                bucket.document(POLICY_BINDS_OWNER) != null,
                block == null ? PublicAccessBlock.NONE : PublicAccessBlock.of(block),
                ownership == null
                        ? defaultOwnership(bucket)
                        : Objects.requireNonNull(ObjectOwnership.named(ownership)));
    }

    private PolicyDocument parse(String policy, Bucket bucket) {
        return AccessRules.ofPolicy(bucket) == AccessRules.S3
                ? policies.ofBucket(policy, bucket.tenant(), bucket.name())
                : policies.ofBucket(policy, bucket.tenant(), bucket.name(), AccessRules.MINIO::bucketPolicy);
    }

    private static ObjectOwnership defaultOwnership(Bucket bucket) {
        return AccessRules.of(bucket) == AccessRules.S3
                ? DefaultOwnership.of(bucket).ownership()
                : ObjectOwnership.ACLS_IGNORED;
    }
}
