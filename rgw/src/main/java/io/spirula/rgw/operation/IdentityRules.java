package io.spirula.rgw.operation;

import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.policy.DenialReason;
import io.spirula.rgw.policy.Identity;
import io.spirula.rgw.policy.IdentityWithPolicies;
import io.spirula.rgw.policy.OperationMask;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of {@link Authorizer#judge} for everything outside of buckets. Each returns the denial, or null. */
record IdentityRules(RequestContext call) {
    @Nullable
    S3Exception keyAllows(Action action) {
        return call.caller().key().allows(action)
                ? null
                : S3Exception.denied("The user's op_mask or the subuser's permissions exclude " + action + ".");
    }

    @Nullable
    S3Exception ownBuckets(Action action) {
        Arn bucket = call.target().arn();
        // As on MinIO, a session whose token has named its policies needs no Allow to list buckets.
        boolean isClaimed = action == Action.LIST_ALL_MY_BUCKETS
                && call.caller().isSessionWithoutRole()
                && call.caller().ownUser() == null;
        if (action == Action.LIST_ALL_MY_BUCKETS && followsMinio()) {
            return keyAllows(action); // The policies decide which buckets the list has.
        }
        return isAllowedOwn(action, bucket) || isClaimed && decide(action, bucket) != PolicyDecision.DENY
                ? null
                : denial(action, bucket);
    }

    /**
     * Members of IAM accounts, role sessions and users with MinIO's rules need an explicit Allow. Other users only must
     * not be denied.
     */
    private boolean isAllowedOwn(Action action, Arn resource) {
        return call.caller().key().allows(action)
                && switch (decide(action, resource)) {
                    case ALLOW -> true;
                    case PASS -> !call.caller().requester().needsPolicy() && !followsMinio();
                    case DENY -> false;
                };
    }

    private boolean followsMinio() {
        return AccessRules.of(call) == AccessRules.MINIO && !call.caller().isAdministrator();
    }

    @Nullable
    S3Exception allowedOnNew(Action action, Arn resource) {
        return call.caller().isAdministrator() || decide(action, resource) == PolicyDecision.ALLOW
                ? null
                : denial(action, resource);
    }

    private boolean seesAllBuckets() {
        User owner = call.caller().owner();
        return followsMinio()
                ? decide(Action.LIST_ALL_MY_BUCKETS, call.target().arn()) == PolicyDecision.ALLOW
                : owner != null
                        && call.caller().isAdministrator()
                        && owner.settings().containsKey(UserSettingNames.LISTS_ALL_BUCKETS);
    }

    @Nullable
    S3Exception entity(Right.OnEntity right) {
        boolean changes =
                !right.actionName().contains(":Get") && !right.actionName().contains(":List");
        if (call.caller().isAdministratorOf(right.capability(), changes)) {
            return null;
        }
        return decide(right.action(), right.resource()) == PolicyDecision.ALLOW
                ? keyAllows(right.action())
                : denial(right.action(), right.resource());
    }

    @Nullable
    S3Exception notDeniedOnNew(Action action, Arn resource) {
        return !call.caller().isAdministrator() && decide(action, resource) == PolicyDecision.DENY
                ? denial(action, resource)
                : null;
    }

    @Nullable
    S3Exception kmsKey(Right.OnKmsKey right) {
        if (call.caller().isAdministrator()) {
            return null;
        }
        Arn key = right.resource();
        if (!key.account().equals(call.caller().accountOrTenant())) {
            return S3Exception.denied(key + " belongs to another tenant or account.");
        }
        IdentityWithPolicies requester = call.caller().requester();
        ConditionContext conditions = ConditionContextBuilder.ofKms(call, right.context());
        boolean isAllowed = right.isShared()
                ? !requester.isDenied(right.action(), key, conditions)
                : requester.decide(right.action(), key, conditions) == PolicyDecision.ALLOW;
        return isAllowed
                ? null
                : S3Error.ACCESS_DENIED
                        .exception("The sender may not perform " + right.action() + " on " + key)
                        .because(() -> new DenialReason(requester, right.action(), key, conditions).text(null));
    }

    @Nullable
    S3Exception topic(Right.OnTopic right) {
        Topic topic = right.topic();
        if (isAllowedOwn(right.action(), right.resource()) && (topic == null || admits(topic, right.action()))) {
            return null;
        }
        return right.action() == Action.PUBLISH
                ? S3Error.ACCESS_DENIED.exception("The topic's policy does not allow it.")
                : S3Error.AUTHORIZATION_ERROR.exception();
    }

    private boolean admits(Topic topic, Action action) {
        Caller caller = call.caller();
        boolean owns = call.user() != null && call.userId().equals(topic.owner());
        if (owns && (caller.identity().isRoot() || !caller.requester().needsPolicy())) {
            return true; // Somebody must be able to correct the policy.
        }
        String policy = topic.attribute(Topic.POLICY);
        PolicyDecision decision = policy.isEmpty()
                ? PolicyDecision.PASS
                : PolicyDocument.ofTopic(policy)
                        .forIdentity(caller.identity(), new PrincipalBindings(topic.attribute(Topic.POLICY_BINDINGS)))
                        .evaluate(caller.identity(), action, topic.arn(), ConditionContextBuilder.of(call));
        return decision == PolicyDecision.ALLOW || decision == PolicyDecision.PASS && owns;
    }

    /** As on AWS, neither a bucket policy nor an ACL can grant this right to another account. */
    @Nullable
    S3Exception passRole(Arn role) {
        boolean actsForOwner = call.userId().equals(call.bucket().owner());
        return call.caller().isAdministrator() || actsForOwner && isAllowedOwn(Action.PASS_ROLE, role)
                ? null
                : S3Error.ACCESS_DENIED.exception(
                        "The sender must act for the bucket's owner, and needs iam:PassRole on " + role);
    }

    @Nullable
    S3Exception ownSession(Action action, Arn user) {
        if (call.caller().temporary()) {
            String operation = action.toString().substring("sts:".length());
            return S3Error.ACCESS_DENIED.exception("Cannot call " + operation + " with session credentials");
        }
        // As on Amazon's STS, no policy needs to allow it: the session has no more rights than its user.
        return decide(action, user) == PolicyDecision.DENY ? denial(action, user) : null;
    }

    @Nullable
    S3Exception trust(Right.TrustedBy right) {
        Identity web = right.webIdentity();
        IdentityWithPolicies requester =
                web == null ? call.caller().requester() : new IdentityWithPolicies(web, List.of(), List.of());
        PolicyDocument trust = PolicyDocument.ofRole(right.role().trustPolicy())
                .forIdentity(
                        requester.identity(),
                        PrincipalBindings.ofStored(right.role().trustBindings()));
        return requester.isTrusted(trust, right.action(), right.resource(), right.conditions())
                ? null
                : Authorizer.notTrusted(call, right.resource());
    }

    @Nullable
    S3Exception claimedPolicies(Right.ClaimedPolicies right) {
        return unless(
                !right.arns().isEmpty(),
                "The token's claim '" + right.claim() + "' is missing or names no existing policy.");
    }

    @Nullable
    S3Exception capability(Right.Capability right) {
        User user = call.caller().ownUser(); // A role does not have the capabilities of the user who assumed it.
        int needed = right.writes() ? UserCaps.WRITE : UserCaps.READ;
        if (user == null || !user.isAdministrator() && !UserCaps.allow(user, right.type(), needed)) {
            return S3Exception.denied("The user lacks the capability " + right.actionName() + ".");
        }
        OperationMask mask = call.caller().key().mask();
        boolean isInMask = switch (call.request().method()) {
            case "GET" -> mask.read();
            case "DELETE" -> mask.delete();
            default -> mask.write();
        };
        return unless(isInMask, "The user's op_mask excludes this method.");
    }

    @Nullable
    S3Exception newKey(User user) {
        boolean privileged = user.isAdministrator()
                || !user.settingsUnder(UserSettingNames.CAPABILITY).isEmpty();
        return unless(
                !privileged || user.id().equals(call.caller().id()),
                "Users with administrative rights create their own keys.");
    }

    @Nullable
    S3Exception adminFlag(String flag) {
        return call.caller().isAdministrator()
                ? null
                : S3Error.INVALID_ARGUMENT.exception("only a system user may set the flag " + flag);
    }

    @Nullable
    S3Exception only(Right.Only kind) {
        Caller caller = call.caller();
        User owner = caller.owner();
        AuthType signature = call.sender().type();
        return switch (kind) {
            case SIGNED -> unless(owner != null, "The request must be signed.");
            case SIGNED_BY_USER -> unless(caller.user() != null, "The request must be signed by a user.");
            case SIGNATURE_V4 ->
                unless(
                        signature != AuthType.HEADER_V2 && signature != AuthType.QUERY_V2,
                        "IAM, STS and SNS need a signature of version 4.");
            case BUCKET_OWNER ->
                unless(call.userId().equals(call.bucket().owner()), "Only the bucket's owner may do this.");
            case BUCKET_TENANT ->
                owner != null && owner.tenant().equals(call.target().tenant())
                        ? null
                        : S3Exception.denied("Only users of the bucket's tenant may create it.");
            case SEEING_ALL_BUCKETS -> unless(seesAllBuckets(), "The sender may not list all buckets.");
            case MANAGEMENT_KEY -> unless(caller.key().allowsManagement(), "IAM and STS need a key with full control.");
            case PERMANENT_FULL_KEY ->
                unless(
                        caller.key().hasFullControl() && !caller.isUserSession(),
                        "This API needs a permanent key with full control.");
            case PERMANENT_KEY_OR_ROLE ->
                unless(!caller.isUserSession(), "Temporary credentials of a user cannot use IAM.");
            case ABLE_TO_CHAIN_SESSIONS ->
                unless(!caller.isSessionWithoutRole(), "A session without a role cannot start another session.");
        };
    }

    private static @Nullable S3Exception unless(boolean allowed, String message) {
        return allowed ? null : S3Error.ACCESS_DENIED.exception(message);
    }

    private PolicyDecision decide(Action action, Arn resource) {
        return call.caller().requester().decide(action, resource, ConditionContextBuilder.of(call));
    }

    private S3Exception denial(Action action, Arn resource) {
        DenialReason reason =
                new DenialReason(call.caller().requester(), action, resource, ConditionContextBuilder.of(call));
        return S3Error.ACCESS_DENIED.exception().because(() -> reason.text(null));
    }
}
