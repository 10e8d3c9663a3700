package io.spirula.rgw.policy;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An identity with the policies that limit and extend what it may do. Session policies come with temporary credentials:
 * they only limit. Ceph: {@code evaluate_iam_policies}, {@code verify_bucket_permission} and
 * {@code verify_object_permission} in rgw_common.cc.
 */
public record IdentityWithPolicies(
        Identity identity, List<PolicyDocument> policies, List<PolicyDocument> sessionPolicies) {

    /**
     * Returns whether this requester needs an explicit Allow even for the resources of its own account. That is true
     * for members of IAM accounts and for role sessions, and false for other users.
     */
    public boolean needsPolicy() {
        return identity.account() != null || identity instanceof Identity.RoleSession;
    }

    /**
     * Decides about an action on a resource that has neither a policy nor an ACL, such as a user or the list of
     * buckets. The answer is PASS if no policy mentions the action: users outside IAM accounts may then list and create
     * buckets.
     */
    public PolicyDecision decide(Action action, Arn resource, ConditionContext environment) {
        return decide(action, resource, environment, null);
    }

    /**
     * Returns whether this requester may do an action on a bucket or an object. The ACL of the object is null if the
     * object does not exist or the action is one on the bucket.
     */
    public boolean mayAccess(
            BucketAccessSettings bucket,
            @Nullable AccessControlList objectAcl,
            Action action,
            Arn resource,
            ConditionContext environment) {
        if (bucket.isRestricted(identity)) {
            return false;
        }
        PolicyDocument policy = bucket.policyFor(identity, action);
        AccessControlList acl =
                bucket.effective(objectAcl != null && action.usesObjectAcl() ? objectAcl : bucket.acl());
        if (identity.account() == null && (policies.isEmpty() || !Arn.isAccountId(bucket.owner()))) {
            PolicyDecision decision = decide(action, resource, environment, policy);
            return decision == PolicyDecision.ALLOW || decision == PolicyDecision.PASS && allows(acl, action);
        }
        if (identity.account() != null && identity.owns(acl.owner())) {
            return decide(action, resource, environment, policy)
                    == PolicyDecision.ALLOW; // ACLs are for other accounts.
        }
        PolicyDecision own = decide(action, resource, environment);
        if (own == PolicyDecision.DENY || own == PolicyDecision.PASS && identity.account() != null) {
            return false; // Both accounts have to agree.
        }
        PolicyDecision other =
                policy == null ? PolicyDecision.PASS : policy.evaluate(identity, action, resource, environment);
        return other == PolicyDecision.ALLOW || other == PolicyDecision.PASS && allows(acl, action);
    }

    /**
     * Returns false if {@link #mayAccess} refuses an action for all keys of a bucket. The action must be one that does
     * not depend on the ACLs of objects.
     */
    public boolean couldAccess(BucketAccessSettings bucket, Action action) {
        PolicyDocument policy = bucket.policyFor(identity, action);
        AccessControlList acl = bucket.effective(bucket.acl());
        return allows(acl, action)
                || identity.isRoot() && identity.owns(acl.owner())
                || policy != null && policy.couldAllow(identity, action)
                || policies.stream().anyMatch(own -> own.couldAllow(identity, action));
    }

    /** Returns whether an action that {@link #mayAccess} allows is allowed by an ACL alone. */
    public boolean needsAcl(BucketAccessSettings bucket, Action action, Arn resource, ConditionContext environment) {
        if (action.permission() == null || identity.owns(bucket.owner())) {
            return false;
        }
        PolicyDocument policy = bucket.policyFor(identity, action);
        return identity.account() == null
                ? decide(action, resource, environment, policy) != PolicyDecision.ALLOW
                : policy == null || policy.evaluate(identity, action, resource, environment) != PolicyDecision.ALLOW;
    }

    /**
     * Returns whether a role's trust policy lets this requester do an action. If it trusts only the requester's IAM
     * account, the requester's own policies must allow the action, too. They can always deny it.
     */
    public boolean isTrusted(PolicyDocument trust, Action action, Arn role, ConditionContext environment) {
        return switch (decide(action, role, environment)) {
            case ALLOW -> trust.evaluate(identity, action, role, environment) == PolicyDecision.ALLOW;
            case PASS -> trust.evaluateWithoutDelegation(identity, action, role, environment) == PolicyDecision.ALLOW;
            case DENY -> false;
        };
    }

    private boolean allows(AccessControlList acl, Action action) {
        Permission permission = action.permission();
        return permission != null && acl.allows(identity, permission);
    }

    private PolicyDecision decide(
            Action action, Arn resource, ConditionContext environment, @Nullable PolicyDocument resourcePolicy) {
        PolicyDecision own = PolicyDocument.evaluate(policies, identity, action, resource, environment);
        PolicyDecision other = resourcePolicy == null
                ? PolicyDecision.PASS
                : resourcePolicy.evaluateWithoutDelegation(identity, action, resource, environment);
        if (own == PolicyDecision.DENY || other == PolicyDecision.DENY) {
            return PolicyDecision.DENY;
        }
        boolean allowed =
                own == PolicyDecision.ALLOW && reaches(resource) || other == PolicyDecision.ALLOW || identity.isRoot();
        if (!sessionPolicies.isEmpty()) {
            PolicyDecision session = PolicyDocument.evaluate(sessionPolicies, identity, action, resource, environment);
            if (session == PolicyDecision.ALLOW && !allowed && !needsPolicy()) {
                return PolicyDecision.PASS; // The user's own rights come from ACLs.
            }
            boolean named = resourcePolicy != null
                    && resourcePolicy.evaluateForSession(identity, action, resource, environment)
                            == PolicyDecision.ALLOW;
            return session == PolicyDecision.ALLOW && allowed || session == PolicyDecision.PASS && named
                    ? PolicyDecision.ALLOW
                    : PolicyDecision.DENY;
        }
        return allowed ? PolicyDecision.ALLOW : PolicyDecision.PASS;
    }

    /**
     * Returns whether the requester's identity policies can grant access to a resource. Outside IAM accounts, they
     * apply only within the requester's tenant.
     */
    private boolean reaches(Arn resource) {
        return identity.account() != null
                || switch (identity) {
                    case Identity.User user -> user.tenant().equals(resource.account());
                    case Identity.RoleSession role -> role.tenant().equals(resource.account());
                    default -> false;
                };
    }

    /** Returns whether a statement of any policy denies an action. */
    public boolean isDenied(BucketAccessSettings bucket, Action action, Arn resource, ConditionContext environment) {
        return all(bucket)
                .anyMatch(policy -> policy.evaluate(identity, action, resource, environment) == PolicyDecision.DENY);
    }

    /** Returns whether a statement of an identity policy or a session policy denies an action. */
    public boolean isDenied(Action action, Arn resource, ConditionContext environment) {
        return PolicyDocument.evaluate(policies, identity, action, resource, environment) == PolicyDecision.DENY
                || PolicyDocument.evaluate(sessionPolicies, identity, action, resource, environment)
                        == PolicyDecision.DENY;
    }

    /** Returns whether a condition of any policy depends on the tags that an object has. */
    public boolean asksForExistingTags(BucketAccessSettings bucket) {
        return all(bucket).anyMatch(PolicyDocument::asksForExistingTags);
    }

    private Stream<PolicyDocument> all(BucketAccessSettings bucket) {
        return Stream.concat(
                Stream.concat(policies.stream(), sessionPolicies.stream()), Stream.ofNullable(bucket.policy()));
    }
}
