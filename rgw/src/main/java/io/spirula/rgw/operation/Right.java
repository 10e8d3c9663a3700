package io.spirula.rgw.operation;

import io.spirula.rgw.iam.Role;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A right that a request needs: an action, and the facts about its resource. A right is only data, and
 * {@link Authorizer#judge} decides about it. Unless it names a resource, it concerns the request's bucket or object.
 */
public sealed interface Right {
    /** Returns the action, or null if no policy can name this right. */
    default @Nullable Action action() {
        return null;
    }

    /** Returns the name in declarations and in the ops log. It is empty for a restriction without an action. */
    default String actionName() {
        return Objects.toString(action(), "");
    }

    /** Returns the resource, or null for the target of the request. */
    default @Nullable Arn resource() {
        return null;
    }

    /** A right that can only refuse a request. No operation is authorized by restrictions alone. */
    sealed interface Restriction extends Right {}

    /** An action that a policy or an ACL must allow. With a version ID, the action's versioned form applies. */
    record OnTarget(Action action) implements Right {}

    /** An action on a multipart upload, whose ACL takes the place of the object's. */
    record OnUpload(Action action, AccessControlList acl) implements Right {}

    /** An action that could be allowed on at least one object or version of the bucket. */
    record OnAnyKey(Action action) implements Right {}

    /** An action on the bucket that the caller's identity policies allow explicitly, and the bucket does not refuse. */
    record ByIdentityPolicy(Action action) implements Right {}

    /** Listing or creating the caller's own buckets, or sharing a new one. */
    record OnOwnBuckets(Action action) implements Right {}

    /**
     * An action on a user, a group, a role, a policy or an OIDC provider.
     *
     * @param capability the type of admin capability that suffices without a policy; empty if none does
     */
    record OnEntity(Action action, Arn resource, String capability) implements Right {}

    /** An action on a topic. Without {@code topic}, only the caller's identity policies decide. */
    record OnTopic(Action action, Arn resource, @Nullable Topic topic) implements Right {
        public OnTopic(Action action, Topic topic) {
            this(action, topic.arn(), topic);
        }
    }

    /**
     * An action on a master key of SSE-KMS, which must belong to the caller's IAM account or tenant.
     *
     * @param isShared whether this is the default key, which needs no Allow
     * @param context the encryption context
     */
    record OnKmsKey(Action action, Arn resource, boolean isShared, Map<String, String> context) implements Right {}

    /** Letting the gateway act for the bucket with a replication target, which policies name as a role. */
    record PassedRole(Arn resource) implements Right {
        @Override
        public Action action() {
            return Action.PASS_ROLE;
        }
    }

    /** Starting a session with the caller's own rights. */
    record OwnSession(Action action, Arn resource) implements Right {}

    /**
     * An action that a role's trust policy must allow.
     *
     * @param webIdentity the identity from a verified token; null if the caller itself assumes the role
     */
    record TrustedBy(Action action, Role role, @Nullable Identity webIdentity, ConditionContext conditions)
            implements Right {
        @Override
        public Arn resource() {
            return role.arn();
        }
    }

    /** Starting a session with the existing policies that a claim of a verified token names. */
    record ClaimedPolicies(String claim, List<String> arns) implements Right {
        @Override
        public Action action() {
            return Action.ASSUME_ROLE_WITH_WEB_IDENTITY;
        }
    }

    /** An action that every user has, because it reveals and changes nothing. */
    record OfEveryUser(String actionName) implements Right {}

    /** A change by an operator's tool that has opened the store itself. No operation of the gateway declares it. */
    record ByLocalTool(String actionName) implements Right {}

    /** An admin capability, such as {@code users=write}. */
    record Capability(String type, boolean writes) implements Right {
        @Override
        public String actionName() {
            return type + (writes ? "=write" : "=read");
        }
    }

    /** An implied action that no policy may deny, such as tagging during an upload. */
    record NotDenied(Action action) implements Restriction {}

    /** An implied action on a new resource, such as tagging a role, that no identity policy may deny. */
    record NotDeniedOnNew(Action action, Arn resource) implements Restriction {}

    /** An action on a bucket that does not exist, which an identity policy must allow explicitly. */
    record AllowedOnNew(Action action, Arn resource) implements Restriction {}

    /** Deleting or overwriting a version, which no policy may deny because of the version's tags. */
    record NotDeniedByTags(Action action, ObjectVersion version) implements Restriction {}

    /** A copy with its source's tags as {@code s3:RequestObjectTag}, which S3 defines as the added tags. */
    record CopiedTags(Map<String, String> tags) implements Restriction {}

    /** The user's op_mask and the subuser's permissions must include an action. */
    record KeyAllows(Action needed) implements Restriction {}

    /** A new key must not give the caller the administrative rights of another user. */
    record NewKeyOf(User user) implements Restriction {}

    /** Setting a user's system or admin flag. */
    record AdminFlag(String flag) implements Restriction {}

    /** Learning that the object does not exist, which needs s3:ListBucket, or by MinIO's rules the action. */
    record MissingObject(Action needed) implements Restriction {}

    /** A restriction to a kind of caller or credentials, whatever the policies say. */
    enum Only implements Restriction {
        SIGNED,
        SIGNED_BY_USER,
        SIGNATURE_V4,
        BUCKET_OWNER,
        BUCKET_TENANT,
        /** The root of a standalone gateway, and a user with MinIO's rules and s3:ListAllMyBuckets. */
        SEEING_ALL_BUCKETS,
        /** A key with full control and an op_mask that allows writes. */
        MANAGEMENT_KEY,
        PERMANENT_FULL_KEY,
        PERMANENT_KEY_OR_ROLE,
        /** Any caller but a session from AssumeRole or AssumeRoleWithWebIdentity without a role. */
        ABLE_TO_CHAIN_SESSIONS
    }
}
