package io.spirula.rgw.policy;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a bucket that decide who may use it, such as its ACL, its policy and its public access block.
 *
 * @param policyBindsOwner whether the policy was set with {@code x-amz-confirm-remove-self-bucket-access}. Only then
 *     can the policy stop the bucket's owner from changing the policy.
 */
public record BucketAccessSettings(
        AccessControlList acl,
        @Nullable PolicyDocument policy,
        boolean policyBindsOwner,
        PublicAccessBlock block,
        ObjectOwnership ownership) {

    public String owner() {
        return acl.owner();
    }

    /** Returns the status of the bucket for GetBucketPolicyStatus. */
    public boolean isPublic() {
        return acl.isPublic() || policy != null && policy.isPublic();
    }

    /** Returns the effective bucket or object ACL after applying BucketOwnerEnforced and IgnorePublicAcls. */
    AccessControlList effective(AccessControlList of) {
        if (ownership == ObjectOwnership.BUCKET_OWNER_ENFORCED || ownership == ObjectOwnership.ACLS_IGNORED) {
            return AccessControlList.ofPrivate(owner());
        }
        return owned(block.ignorePublicAcls() ? of.withoutPublicGrants() : of);
    }

    /**
     * Returns an object's ACL with its present owner, also if it is older than {@link ObjectOwnership#BUCKET_OWNER}.
     */
    public AccessControlList owned(AccessControlList stored) {
        return ownership == ObjectOwnership.BUCKET_OWNER ? stored.transferredTo(owner()) : stored;
    }

    /**
     * Returns whether RestrictPublicBuckets blocks a requester, because the bucket has a public policy and the
     * requester is outside the owner's account.
     */
    boolean isRestricted(Identity identity) {
        return block.restrictPublicBuckets() && policy != null && policy.isPublic() && !identity.owns(owner());
    }

    /** Returns the policy that applies to an action, or null. */
    @Nullable
    PolicyDocument policyFor(Identity identity, Action action) {
        boolean ofPolicy = action == Action.GET_BUCKET_POLICY
                || action == Action.PUT_BUCKET_POLICY
                || action == Action.DELETE_BUCKET_POLICY;
        boolean byOwner = identity.owns(owner()) && (identity.account() == null || identity.isRoot());
        return ofPolicy && byOwner && !policyBindsOwner ? null : policy;
    }
}
