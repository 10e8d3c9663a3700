package io.spirula.rgw.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.spirula.rgw.message.S3Exception;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Combines policies, ACLs and the settings of a bucket. */
class IdentityWithPoliciesTest {
    private static final String OWNER = "ann";
    private static final String ACCOUNT = "RGW1";
    private static final Map<String, Identity> IDENTITIES = Map.of(
            "ann",
            new Identity.User("", "ann", null),
            "bob",
            new Identity.User("", "bob", null),
            "anonymous",
            new Identity.Anonymous(),
            "root1",
            member("RGW1", true),
            "user1",
            member("RGW1", false),
            "root2",
            member("RGW2", true),
            "user2",
            member("RGW2", false),
            "role1",
            new Identity.RoleSession("", "RGW1", "/", "backup", "monday"));

    private static Identity member(String account, boolean root) {
        return new Identity.User("", account + root, new Identity.AccountMembership(account, "/", "x", root));
    }

    /** Returns a requester whose policy has this effect on all actions, or none. */
    private static IdentityWithPolicies requester(String name, @Nullable String effect) {
        Identity identity = IDENTITIES.get(name);
        assertThat(identity).isNotNull();
        return new IdentityWithPolicies(
                identity, effect == null ? List.of() : List.of(identityPolicy(effect, "*")), List.of());
    }

    private static PolicyDocument identityPolicy(String effect, String action) {
        return PolicyDocument.ofIdentity(
                PolicyDocumentTest.document(
                        "{'Effect': '%s', 'Action': '%s', 'Resource': '*'}".formatted(effect, action)),
                null);
    }

    private static PolicyDocument bucketPolicy(String effect, String principal) {
        return PolicyDocument.ofBucket(
                PolicyDocumentTest.document(
                        "{'Effect': '%s', 'Principal': {'AWS': '%s'}, 'Action': 's3:*', 'Resource': '*'}"
                                .formatted(effect, principal)),
                "",
                "b");
    }

    private static BucketAccessSettings bucket(String owner, CannedAcl acl, @Nullable PolicyDocument policy) {
        return new BucketAccessSettings(
                acl.forOwner(owner, owner), policy, false, PublicAccessBlock.NONE, ObjectOwnership.OBJECT_WRITER);
    }

    private static boolean mayList(IdentityWithPolicies requester, BucketAccessSettings bucket) {
        return may(requester, bucket, Action.LIST_BUCKET);
    }

    private static boolean may(IdentityWithPolicies requester, BucketAccessSettings bucket, Action action) {
        return requester.mayAccess(bucket, null, action, Arn.ofBucket("", "b"), new ConditionContext());
    }

    /**
     * Each row has a requester, the effect of its own policy, the ACL, the effect of the bucket's policy on everyone,
     * and whether it may list the bucket. The first rows concern a bucket of Ann, who belongs to no account, and the
     * others one of the account RGW1.
     */
    @ParameterizedTest
    @CsvSource({
        "ann,       ann,  ,      private,     ,      true",
        "ann,       ann,  ,      private,     Deny,  false",
        "ann,       ann,  Deny,  private,     Allow, false",
        "ann,       bob,  ,      private,     ,      false",
        "ann,       bob,  ,      private,     Allow, true",
        "ann,       bob,  Allow, private,     ,      true",
        "ann,       bob,  Allow, public-read, Deny,  false",
        "ann,       bob,  ,      public-read, ,      true",
        "ann, anonymous,  ,      private,     ,      false",
        "ann, anonymous,  ,      private,     Allow, true",
        "ann, anonymous,  ,      public-read, ,      true",
        "RGW1,    root1,  ,      private,     ,      true",
        "RGW1,    root1,  ,      private,     Deny,  false",
        "RGW1,    user1,  ,      private,     ,      false",
        "RGW1,    user1,  ,      public-read, ,      false",
        "RGW1,    user1,  Allow, private,     ,      true",
        "RGW1,    user1,  ,      private,     Allow, true",
        "RGW1,    user1,  Deny,  private,     Allow, false",
        "RGW1,    role1,  ,      private,     ,      false",
        "RGW1,    role1,  Allow, private,     ,      true",
        "RGW1,    root2,  ,      private,     ,      false",
        "RGW1,    root2,  ,      private,     Allow, true",
        "RGW1,    root2,  ,      public-read, ,      true",
        "RGW1,    user2,  Allow, private,     ,      false",
        "RGW1,    user2,  ,      private,     Allow, false",
        "RGW1,    user2,  ,      public-read, ,      false",
        "RGW1,    user2,  Allow, private,     Allow, true",
        "RGW1,    user2,  Allow, public-read, ,      true",
        "RGW1,    user2,  Allow, public-read, Deny,  false",
    })
    void bothSidesDecide(
            String owner, String who, @Nullable String own, String acl, @Nullable String policy, boolean expected) {
        BucketAccessSettings bucket = bucket(
                owner.equals("ann") ? OWNER : ACCOUNT,
                CannedAcl.named(acl),
                policy == null ? null : bucketPolicy(policy, "*"));

        assertThat(mayList(requester(who, own), bucket)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "GET_OBJECT, private, public-read, true",
        "GET_OBJECT, public-read-write, private, false",
        "PUT_OBJECT, private, public-read-write, false",
        "PUT_OBJECT, public-read-write, private, true",
        "DELETE_OBJECT, public-read-write, private, true",
        "GET_OBJECT_ACL, public-read, public-read, false",
        "PUT_OBJECT_TAGGING, private, public-read-write, true",
        "GET_USER, public-read-write, public-read-write, false",
    })
    void theObjectsAclGuardsItsContentAndTheBucketsGuardsItsPlace(
            Action action, String bucketAcl, String objectAcl, boolean expected) {
        assertThat(requester("bob", null)
                        .mayAccess(
                                bucket(OWNER, CannedAcl.named(bucketAcl), null),
                                CannedAcl.named(objectAcl).forOwner(OWNER, OWNER),
                                action,
                                Arn.ofObject("", "b", "x"),
                                new ConditionContext()))
                .isEqualTo(expected);
    }

    /** Session policies limit what the role and the bucket's policy allow, unless that names the session. */
    @ParameterizedTest
    @CsvSource({
        "s3:ListBucket, Allow, ,                                            true",
        "s3:GetObject,  Allow, ,                                            false",
        "s3:ListBucket, ,      ,                                            false",
        "s3:ListBucket, ,      arn:aws:iam::RGW1:role/backup,               true",
        "s3:GetObject,  ,      arn:aws:iam::RGW1:role/backup,               false",
        "s3:GetObject,  ,      arn:aws:sts::RGW1:assumed-role/backup/monday, true",
    })
    void sessionPoliciesLimitARole(
            String sessionAction, @Nullable String own, @Nullable String principal, boolean expected) {
        IdentityWithPolicies role = requester("role1", own);
        IdentityWithPolicies session = new IdentityWithPolicies(
                role.identity(), role.policies(), List.of(identityPolicy("Allow", sessionAction)));
        PolicyDocument policy = principal == null ? null : bucketPolicy("Allow", principal);

        assertThat(mayList(session, bucket(ACCOUNT, CannedAcl.PUBLIC_READ, policy)))
                .isEqualTo(expected);
    }

    @Test
    void aPolicyCannotKeepTheOwnerFromChangingItUnlessConfirmed() {
        PolicyDocument policy = bucketPolicy("Deny", "*");
        BucketAccessSettings bucket = bucket(ACCOUNT, CannedAcl.PRIVATE, policy);
        BucketAccessSettings confirmed =
                new BucketAccessSettings(bucket.acl(), policy, true, bucket.block(), bucket.ownership());

        assertThat(may(requester("root1", null), bucket, Action.DELETE_BUCKET_POLICY))
                .isTrue();
        assertThat(may(requester("root1", null), bucket, Action.DELETE_BUCKET)).isFalse();
        assertThat(may(requester("user1", "Allow"), bucket, Action.DELETE_BUCKET_POLICY))
                .isFalse();
        assertThat(may(requester("root1", null), confirmed, Action.DELETE_BUCKET_POLICY))
                .isFalse();
        assertThat(may(requester("ann", null), bucket(OWNER, CannedAcl.PRIVATE, policy), Action.PUT_BUCKET_POLICY))
                .isTrue();
    }

    @Test
    void aPublicAccessBlockClosesAPublicBucket() {
        PolicyDocument everyone = bucketPolicy("Allow", "*");
        PolicyDocument bob = bucketPolicy("Allow", "arn:aws:iam:::user/bob");
        AccessControlList acl = CannedAcl.PUBLIC_READ.forOwner(OWNER, OWNER);
        PublicAccessBlock ignoring = new PublicAccessBlock(false, true, true, false);
        PublicAccessBlock restricting = new PublicAccessBlock(false, true, false, true);

        assertThat(mayList(requester("bob", null), blocked(acl, null, ignoring)))
                .isFalse();
        assertThat(mayList(requester("ann", null), blocked(acl, null, ignoring)))
                .isTrue();
        assertThat(mayList(requester("bob", null), blocked(acl, everyone, ignoring)))
                .isTrue();
        assertThat(mayList(requester("bob", null), blocked(acl, everyone, restricting)))
                .isFalse();
        assertThat(mayList(requester("ann", null), blocked(acl, everyone, restricting)))
                .isTrue();
        assertThat(mayList(requester("bob", null), blocked(acl, bob, restricting)))
                .isTrue();
        ignoring.requireAllowed(bob);
        assertThatExceptionOfType(S3Exception.class).isThrownBy(() -> ignoring.requireAllowed(everyone));
    }

    private static BucketAccessSettings blocked(
            AccessControlList acl, @Nullable PolicyDocument policy, PublicAccessBlock block) {
        return new BucketAccessSettings(acl, policy, false, block, ObjectOwnership.OBJECT_WRITER);
    }

    @Test
    void enforcedOwnershipIgnoresAcls() {
        AccessControlList acl = CannedAcl.PUBLIC_READ.forOwner(OWNER, OWNER);
        BucketAccessSettings bucket = new BucketAccessSettings(
                acl, null, false, PublicAccessBlock.NONE, ObjectOwnership.BUCKET_OWNER_ENFORCED);

        assertThat(mayList(requester("bob", null), bucket)).isFalse();
        assertThat(mayList(requester("ann", null), bucket)).isTrue();
    }

    @Test
    void actionsWithoutABucketNeedAPolicyOnlyInAccounts() {
        Arn all = Arn.ofBucket("", "*");

        assertThat(requester("bob", null).decide(Action.LIST_ALL_MY_BUCKETS, all, new ConditionContext()))
                .isEqualTo(PolicyDecision.PASS);
        assertThat(requester("user1", null).decide(Action.LIST_ALL_MY_BUCKETS, all, new ConditionContext()))
                .isEqualTo(PolicyDecision.PASS);
        assertThat(requester("root1", null).decide(Action.LIST_ALL_MY_BUCKETS, all, new ConditionContext()))
                .isEqualTo(PolicyDecision.ALLOW);
        assertThat(requester("user1", "Deny").decide(Action.LIST_ALL_MY_BUCKETS, all, new ConditionContext()))
                .isEqualTo(PolicyDecision.DENY);
    }

    @ParameterizedTest
    @CsvSource({
        "user1, , Allow, false",
        "role1, , Allow, false",
        "user1, Allow, Allow, true",
        "root1, , Allow, true",
        "user1, Allow, Deny, false"
    })
    void aPolicyForAnAccountOnlyDelegates(String who, @Nullable String own, String effect, boolean expected) {
        PolicyDocument byId = bucketPolicy(effect, ACCOUNT);
        PolicyDocument canonical = PolicyDocument.ofBucket(byId.text().replace("AWS", "CanonicalUser"), "", "b");
        for (PolicyDocument policy : List.of(byId, canonical, bucketPolicy(effect, "arn:aws:iam::RGW1:root"))) {
            assertThat(mayList(requester(who, own), bucket(ACCOUNT, CannedAcl.PRIVATE, policy)))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"arn:aws:iam:::role/backup", "arn:aws:sts:::assumed-role/backup/monday"})
    void theRoleOfAnAccountIsNotThatOfItsTenant(String principal) {
        BucketAccessSettings bucket = bucket(OWNER, CannedAcl.PRIVATE, bucketPolicy("Allow", principal));
        Identity named = new Identity.RoleSession("", null, "/", "backup", "monday");

        assertThat(mayList(new IdentityWithPolicies(named, List.of(), List.of()), bucket))
                .isTrue();
        assertThat(mayList(requester("role1", "Allow"), bucket)).isFalse();
    }
}
