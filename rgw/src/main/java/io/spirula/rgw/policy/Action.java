package io.spirula.rgw.policy;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The IAM actions that policies allow or deny. Each S3 action also names the ACL permission that grants it, and whether
 * the object's or the bucket's ACL applies. The bucket's ACL governs writing and deleting objects.
 *
 * <p>Ceph: {@code op_to_perm} in rgw_common.cc. Unlike in Ceph, and as on S3, the WRITE permission allows neither
 * deleting the bucket nor changing an Object Lock.
 */
public enum Action {
    GET_OBJECT("s3:GetObject", Permission.READ, true),
    GET_OBJECT_VERSION("s3:GetObjectVersion", Permission.READ, true),
    GET_OBJECT_TORRENT("s3:GetObjectTorrent", Permission.READ, true),
    GET_OBJECT_VERSION_TORRENT("s3:GetObjectVersionTorrent", Permission.READ, true),
    GET_OBJECT_TAGGING("s3:GetObjectTagging", Permission.READ, true),
    GET_OBJECT_VERSION_TAGGING("s3:GetObjectVersionTagging", Permission.READ, true),
    GET_OBJECT_RETENTION("s3:GetObjectRetention", Permission.READ, true),
    GET_OBJECT_LEGAL_HOLD("s3:GetObjectLegalHold", Permission.READ, true),
    GET_OBJECT_ATTRIBUTES("s3:GetObjectAttributes", Permission.READ, true),
    GET_OBJECT_VERSION_ATTRIBUTES("s3:GetObjectVersionAttributes", Permission.READ, true),
    GET_OBJECT_VERSION_FOR_REPLICATION("s3:GetObjectVersionForReplication", Permission.READ, true),
    LIST_MULTIPART_UPLOAD_PARTS("s3:ListMultipartUploadParts", Permission.READ, true),

    PUT_OBJECT_TAGGING("s3:PutObjectTagging", Permission.WRITE, true),
    PUT_OBJECT_VERSION_TAGGING("s3:PutObjectVersionTagging", Permission.WRITE, true),
    DELETE_OBJECT_TAGGING("s3:DeleteObjectTagging", Permission.WRITE, true),
    DELETE_OBJECT_VERSION_TAGGING("s3:DeleteObjectVersionTagging", Permission.WRITE, true),
    PUT_OBJECT_RETENTION("s3:PutObjectRetention", Permission.WRITE_ACP, true),
    PUT_OBJECT_LEGAL_HOLD("s3:PutObjectLegalHold", Permission.WRITE_ACP, true),

    GET_OBJECT_ACL("s3:GetObjectAcl", Permission.READ_ACP, true),
    GET_OBJECT_VERSION_ACL("s3:GetObjectVersionAcl", Permission.READ_ACP, true),

    PUT_OBJECT_ACL("s3:PutObjectAcl", Permission.WRITE_ACP, true),
    PUT_OBJECT_VERSION_ACL("s3:PutObjectVersionAcl", Permission.WRITE_ACP, true),

    LIST_ALL_MY_BUCKETS("s3:ListAllMyBuckets", Permission.READ, false),
    LIST_BUCKET("s3:ListBucket", Permission.READ, false),
    LIST_BUCKET_VERSIONS("s3:ListBucketVersions", Permission.READ, false),
    LIST_BUCKET_MULTIPART_UPLOADS("s3:ListBucketMultipartUploads", Permission.READ, false),

    CREATE_BUCKET("s3:CreateBucket", Permission.WRITE, false),
    DELETE_BUCKET("s3:DeleteBucket", Permission.WRITE_ACP, false),
    PUT_OBJECT("s3:PutObject", Permission.WRITE, false),
    DELETE_OBJECT("s3:DeleteObject", Permission.WRITE, false),
    DELETE_OBJECT_VERSION("s3:DeleteObjectVersion", Permission.WRITE, false),
    ABORT_MULTIPART_UPLOAD("s3:AbortMultipartUpload", Permission.WRITE, false),
    RESTORE_OBJECT("s3:RestoreObject", Permission.WRITE, true),
    TAG_RESOURCE("s3:TagResource", Permission.WRITE_ACP, false),
    BYPASS_GOVERNANCE_RETENTION("s3:BypassGovernanceRetention", Permission.WRITE_ACP, false),
    REPLICATE_OBJECT("s3:ReplicateObject", Permission.WRITE, false),
    REPLICATE_DELETE("s3:ReplicateDelete", Permission.WRITE, false),
    REPLICATE_TAGS("s3:ReplicateTags", Permission.WRITE, false),

    GET_ACCELERATE_CONFIGURATION("s3:GetAccelerateConfiguration", Permission.READ_ACP, false),
    GET_BUCKET_ACL("s3:GetBucketAcl", Permission.READ_ACP, false),
    GET_BUCKET_CORS("s3:GetBucketCORS", Permission.READ_ACP, false),
    GET_BUCKET_ENCRYPTION("s3:GetBucketEncryption", Permission.READ_ACP, false),
    GET_BUCKET_LOCATION("s3:GetBucketLocation", Permission.READ_ACP, false),
    GET_BUCKET_LOGGING("s3:GetBucketLogging", Permission.READ_ACP, false),
    GET_BUCKET_NOTIFICATION("s3:GetBucketNotification", Permission.READ_ACP, false),
    GET_BUCKET_OBJECT_LOCK_CONFIGURATION("s3:GetBucketObjectLockConfiguration", Permission.READ_ACP, false),
    GET_BUCKET_OWNERSHIP_CONTROLS("s3:GetBucketOwnershipControls", Permission.READ_ACP, false),
    GET_BUCKET_POLICY("s3:GetBucketPolicy", Permission.READ_ACP, false),
    GET_BUCKET_POLICY_STATUS("s3:GetBucketPolicyStatus", Permission.READ_ACP, false),
    GET_BUCKET_PUBLIC_ACCESS_BLOCK("s3:GetBucketPublicAccessBlock", Permission.READ_ACP, false),
    GET_BUCKET_REQUEST_PAYMENT("s3:GetBucketRequestPayment", Permission.READ_ACP, false),
    GET_BUCKET_TAGGING("s3:GetBucketTagging", Permission.READ_ACP, false),
    GET_BUCKET_VERSIONING("s3:GetBucketVersioning", Permission.READ_ACP, false),
    GET_BUCKET_WEBSITE("s3:GetBucketWebsite", Permission.READ_ACP, false),
    GET_LIFECYCLE_CONFIGURATION("s3:GetLifecycleConfiguration", Permission.READ_ACP, false),
    GET_PUBLIC_ACCESS_BLOCK("s3:GetPublicAccessBlock", Permission.READ_ACP, false),
    GET_REPLICATION_CONFIGURATION("s3:GetReplicationConfiguration", Permission.READ_ACP, false),

    DELETE_BUCKET_POLICY("s3:DeleteBucketPolicy", Permission.WRITE_ACP, false),
    DELETE_BUCKET_PUBLIC_ACCESS_BLOCK("s3:DeleteBucketPublicAccessBlock", Permission.WRITE_ACP, false),
    DELETE_BUCKET_WEBSITE("s3:DeleteBucketWebsite", Permission.WRITE_ACP, false),
    DELETE_PUBLIC_ACCESS_BLOCK("s3:DeletePublicAccessBlock", Permission.WRITE_ACP, false),
    DELETE_REPLICATION_CONFIGURATION("s3:DeleteReplicationConfiguration", Permission.WRITE_ACP, false),
    POST_BUCKET_LOGGING("s3:PostBucketLogging", Permission.WRITE_ACP, false),
    PUT_ACCELERATE_CONFIGURATION("s3:PutAccelerateConfiguration", Permission.WRITE_ACP, false),
    PUT_BUCKET_ACL("s3:PutBucketAcl", Permission.WRITE_ACP, false),
    PUT_BUCKET_CORS("s3:PutBucketCORS", Permission.WRITE_ACP, false),
    PUT_BUCKET_ENCRYPTION("s3:PutBucketEncryption", Permission.WRITE_ACP, false),
    PUT_BUCKET_LOGGING("s3:PutBucketLogging", Permission.WRITE_ACP, false),
    PUT_BUCKET_NOTIFICATION("s3:PutBucketNotification", Permission.WRITE_ACP, false),
    PUT_BUCKET_OBJECT_LOCK_CONFIGURATION("s3:PutBucketObjectLockConfiguration", Permission.WRITE_ACP, false),
    PUT_BUCKET_OWNERSHIP_CONTROLS("s3:PutBucketOwnershipControls", Permission.WRITE_ACP, false),
    PUT_BUCKET_POLICY("s3:PutBucketPolicy", Permission.WRITE_ACP, false),
    PUT_BUCKET_PUBLIC_ACCESS_BLOCK("s3:PutBucketPublicAccessBlock", Permission.WRITE_ACP, false),
    PUT_BUCKET_REQUEST_PAYMENT("s3:PutBucketRequestPayment", Permission.WRITE_ACP, false),
    PUT_BUCKET_TAGGING("s3:PutBucketTagging", Permission.WRITE_ACP, false),
    PUT_BUCKET_VERSIONING("s3:PutBucketVersioning", Permission.WRITE_ACP, false),
    PUT_BUCKET_WEBSITE("s3:PutBucketWebsite", Permission.WRITE_ACP, false),
    PUT_LIFECYCLE_CONFIGURATION("s3:PutLifecycleConfiguration", Permission.WRITE_ACP, false),
    PUT_PUBLIC_ACCESS_BLOCK("s3:PutPublicAccessBlock", Permission.WRITE_ACP, false),
    PUT_REPLICATION_CONFIGURATION("s3:PutReplicationConfiguration", Permission.WRITE_ACP, false),

    ADD_CLIENT_ID_TO_OIDC_PROVIDER("iam:AddClientIdToOIDCProvider"),
    ADD_USER_TO_GROUP("iam:AddUserToGroup"),
    ATTACH_GROUP_POLICY("iam:AttachGroupPolicy"),
    ATTACH_ROLE_POLICY("iam:AttachRolePolicy"),
    ATTACH_USER_POLICY("iam:AttachUserPolicy"),
    CREATE_ACCESS_KEY("iam:CreateAccessKey"),
    CREATE_GROUP("iam:CreateGroup"),
    CREATE_OIDC_PROVIDER("iam:CreateOIDCProvider"),
    CREATE_POLICY("iam:CreatePolicy"),
    CREATE_POLICY_VERSION("iam:CreatePolicyVersion"),
    CREATE_ROLE("iam:CreateRole"),
    CREATE_USER("iam:CreateUser"),
    DELETE_ACCESS_KEY("iam:DeleteAccessKey"),
    DELETE_GROUP("iam:DeleteGroup"),
    DELETE_GROUP_POLICY("iam:DeleteGroupPolicy"),
    DELETE_OIDC_PROVIDER("iam:DeleteOIDCProvider"),
    DELETE_POLICY("iam:DeletePolicy"),
    DELETE_POLICY_VERSION("iam:DeletePolicyVersion"),
    DELETE_ROLE("iam:DeleteRole"),
    DELETE_ROLE_POLICY("iam:DeleteRolePolicy"),
    DELETE_USER("iam:DeleteUser"),
    DELETE_USER_POLICY("iam:DeleteUserPolicy"),
    DETACH_GROUP_POLICY("iam:DetachGroupPolicy"),
    DETACH_ROLE_POLICY("iam:DetachRolePolicy"),
    DETACH_USER_POLICY("iam:DetachUserPolicy"),
    GET_ACCOUNT_SUMMARY("iam:GetAccountSummary"),
    GET_GROUP("iam:GetGroup"),
    GET_GROUP_POLICY("iam:GetGroupPolicy"),
    GET_OIDC_PROVIDER("iam:GetOIDCProvider"),
    GET_POLICY("iam:GetPolicy"),
    GET_POLICY_VERSION("iam:GetPolicyVersion"),
    GET_ROLE("iam:GetRole"),
    GET_ROLE_POLICY("iam:GetRolePolicy"),
    GET_USER("iam:GetUser"),
    GET_USER_POLICY("iam:GetUserPolicy"),
    LIST_ACCESS_KEYS("iam:ListAccessKeys"),
    LIST_ATTACHED_GROUP_POLICIES("iam:ListAttachedGroupPolicies"),
    LIST_ATTACHED_ROLE_POLICIES("iam:ListAttachedRolePolicies"),
    LIST_ATTACHED_USER_POLICIES("iam:ListAttachedUserPolicies"),
    LIST_ENTITIES_FOR_POLICY("iam:ListEntitiesForPolicy"),
    LIST_GROUP_POLICIES("iam:ListGroupPolicies"),
    LIST_GROUPS("iam:ListGroups"),
    LIST_GROUPS_FOR_USER("iam:ListGroupsForUser"),
    LIST_OIDC_PROVIDERS("iam:ListOIDCProviders"),
    LIST_POLICIES("iam:ListPolicies"),
    LIST_POLICY_VERSIONS("iam:ListPolicyVersions"),
    LIST_ROLE_POLICIES("iam:ListRolePolicies"),
    LIST_ROLE_TAGS("iam:ListRoleTags"),
    LIST_ROLES("iam:ListRoles"),
    LIST_USER_POLICIES("iam:ListUserPolicies"),
    LIST_USERS("iam:ListUsers"),
    MODIFY_ROLE_TRUST_POLICY("iam:ModifyRoleTrustPolicy"),
    PASS_ROLE("iam:PassRole"),
    PUT_GROUP_POLICY("iam:PutGroupPolicy"),
    PUT_ROLE_POLICY("iam:PutRolePolicy"),
    PUT_USER_POLICY("iam:PutUserPolicy"),
    REMOVE_CLIENT_ID_FROM_OIDC_PROVIDER("iam:RemoveClientIdFromOIDCProvider"),
    REMOVE_USER_FROM_GROUP("iam:RemoveUserFromGroup"),
    SET_DEFAULT_POLICY_VERSION("iam:SetDefaultPolicyVersion"),
    TAG_ROLE("iam:TagRole"),
    UNTAG_ROLE("iam:UntagRole"),
    UPDATE_ACCESS_KEY("iam:UpdateAccessKey"),
    UPDATE_GROUP("iam:UpdateGroup"),
    UPDATE_OIDC_PROVIDER_THUMBPRINT("iam:UpdateOIDCProviderThumbprint"),
    UPDATE_ROLE("iam:UpdateRole"),
    UPDATE_USER("iam:UpdateUser"),

    ASSUME_ROLE("sts:AssumeRole"),
    ASSUME_ROLE_WITH_WEB_IDENTITY("sts:AssumeRoleWithWebIdentity"),
    GET_SESSION_TOKEN("sts:GetSessionToken"),
    TAG_SESSION("sts:TagSession"),

    KMS_DECRYPT("kms:Decrypt"),
    KMS_GENERATE_DATA_KEY("kms:GenerateDataKey"),
    // No request needs these, but the policies that are written for AWS name them beside the other two.
    KMS_DESCRIBE_KEY("kms:DescribeKey"),
    KMS_ENCRYPT("kms:Encrypt"),
    KMS_RE_ENCRYPT_FROM("kms:ReEncryptFrom"),
    KMS_RE_ENCRYPT_TO("kms:ReEncryptTo"),

    CREATE_TOPIC("sns:CreateTopic"),
    DELETE_TOPIC("sns:DeleteTopic"),
    GET_TOPIC_ATTRIBUTES("sns:GetTopicAttributes"),
    LIST_TOPICS("sns:ListTopics"),
    PUBLISH("sns:Publish"),
    SET_TOPIC_ATTRIBUTES("sns:SetTopicAttributes");

    private final String text;
    private final String lowerCase;
    private final @Nullable Permission permission;
    private final boolean ofObject;

    Action(String text) {
        this(text, null, false);
    }

    Action(String text, @Nullable Permission permission, boolean ofObject) {
        this.text = text;
        this.lowerCase = text.toLowerCase(Locale.ROOT);
        this.permission = permission;
        this.ofObject = ofObject;
    }

    /** Returns the action with a name such as {@code iam:GetUser}. */
    public static Action named(String name) {
        return Arrays.stream(values())
                .filter(action -> action.text.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name));
    }

    /** Returns the permission that allows this action in an ACL, or null if no ACL can allow it. */
    public @Nullable Permission permission() {
        return permission;
    }

    /** Returns whether a request for this action needs an existing object. */
    public boolean needsObject() {
        return ofObject;
    }

    /** Returns whether the resource of this action is an object, and not a bucket. */
    boolean isOnObject() {
        return switch (this) {
            case PUT_OBJECT,
                    DELETE_OBJECT,
                    DELETE_OBJECT_VERSION,
                    ABORT_MULTIPART_UPLOAD,
                    RESTORE_OBJECT,
                    BYPASS_GOVERNANCE_RETENTION,
                    REPLICATE_OBJECT,
                    REPLICATE_DELETE,
                    REPLICATE_TAGS -> true;
            default -> ofObject;
        };
    }

    /**
     * Returns whether the object's ACL applies, not the one of its bucket. Retention and legal hold use the bucket's
     * ACL, because they also restrict the bucket's owner.
     */
    public boolean usesObjectAcl() {
        return ofObject && this != PUT_OBJECT_RETENTION && this != PUT_OBJECT_LEGAL_HOLD;
    }

    /**
     * Returns the action that a request with a version ID needs, such as s3:GetObjectVersion for s3:GetObject. Returns
     * this action if it has no versioned form.
     */
    public Action ofVersion() {
        return switch (this) {
            case GET_OBJECT -> GET_OBJECT_VERSION;
            case GET_OBJECT_TORRENT -> GET_OBJECT_VERSION_TORRENT;
            case GET_OBJECT_TAGGING -> GET_OBJECT_VERSION_TAGGING;
            case GET_OBJECT_ATTRIBUTES -> GET_OBJECT_VERSION_ATTRIBUTES;
            case GET_OBJECT_ACL -> GET_OBJECT_VERSION_ACL;
            case PUT_OBJECT_TAGGING -> PUT_OBJECT_VERSION_TAGGING;
            case PUT_OBJECT_ACL -> PUT_OBJECT_VERSION_ACL;
            case DELETE_OBJECT -> DELETE_OBJECT_VERSION;
            case DELETE_OBJECT_TAGGING -> DELETE_OBJECT_VERSION_TAGGING;
            default -> this;
        };
    }

    /**
     * Returns the actions that a pattern such as {@code s3:Get*} matches, without regard to case.
     *
     * @throws EvaluationBudget.ExhaustedException if the budget does not cover a pattern with other wildcards than a
     *     last asterisk
     */
    static Set<Action> matching(String pattern, EvaluationBudget budget) {
        Predicate<String> matches = matcher(pattern.toLowerCase(Locale.ROOT), budget);
        Set<Action> matching = EnumSet.noneOf(Action.class);
        for (Action action : values()) {
            String other = action.amazonsName();
            if (matches.test(action.lowerCase) || !other.equals(action.lowerCase) && matches.test(other)) {
                matching.add(action);
            }
        }
        return matching;
    }

    /** Returns a test for names in lower case. */
    static Predicate<String> matcher(String pattern, EvaluationBudget budget) {
        String start = pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
        if (start.contains("*") || start.contains("?")) {
            WildcardPattern wildcards = WildcardPattern.of(pattern);
            return name -> wildcards.matches(name, budget);
        }
        return start.equals(pattern) ? pattern::equals : name -> name.startsWith(start);
    }

    /** Returns the name in Amazon's policies in lower case, which differs from Ceph's for a few actions. */
    private String amazonsName() {
        return switch (this) {
            case GET_BUCKET_ENCRYPTION -> "s3:getencryptionconfiguration";
            case PUT_BUCKET_ENCRYPTION -> "s3:putencryptionconfiguration";
            case MODIFY_ROLE_TRUST_POLICY -> "iam:updateassumerolepolicy";
            case ADD_CLIENT_ID_TO_OIDC_PROVIDER -> "iam:addclientidtoopenidconnectprovider";
            case CREATE_OIDC_PROVIDER -> "iam:createopenidconnectprovider";
            case DELETE_OIDC_PROVIDER -> "iam:deleteopenidconnectprovider";
            case GET_OIDC_PROVIDER -> "iam:getopenidconnectprovider";
            case LIST_OIDC_PROVIDERS -> "iam:listopenidconnectproviders";
            case REMOVE_CLIENT_ID_FROM_OIDC_PROVIDER -> "iam:removeclientidfromopenidconnectprovider";
            case UPDATE_OIDC_PROVIDER_THUMBPRINT -> "iam:updateopenidconnectproviderthumbprint";
            default -> lowerCase;
        };
    }

    /** Returns the name in policies, such as {@code s3:GetObject}. */
    @Override
    public String toString() {
        return text;
    }
}
