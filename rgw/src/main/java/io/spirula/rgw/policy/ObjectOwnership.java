package io.spirula.rgw.policy;

import io.spirula.rgw.message.EnumLookup;
import io.spirula.rgw.message.S3Error;
import org.jspecify.annotations.Nullable;

/** The ownership control of a bucket: who owns its objects, and whether ACLs have an effect. */
public enum ObjectOwnership {
    /** The bucket's owner owns every object. ACLs are ignored and cannot be set. */
    BUCKET_OWNER_ENFORCED("BucketOwnerEnforced"),
    /** The bucket's owner owns the objects that are written with the ACL bucket-owner-full-control. */
    BUCKET_OWNER_PREFERRED("BucketOwnerPreferred"),
    /** The writer owns an object. */
    OBJECT_WRITER("ObjectWriter"),
    /** The bucket's owner owns every object, and ACLs work. S3 has no such control, so this can only be a default. */
    BUCKET_OWNER("BucketOwner"),

    /** Like BucketOwnerEnforced, but uploads may have any ACL, as on MinIO. This too can only be a default. */
    ACLS_IGNORED("AclsIgnored");

    private final String text;

    ObjectOwnership(String text) {
        this.text = text;
    }

    /** Returns the ownership setting with an S3 name such as {@code ObjectWriter}, or null if there is none. */
    public static @Nullable ObjectOwnership named(String name) {
        ObjectOwnership found = EnumLookup.find(values(), ObjectOwnership::toString, name);
        return found == BUCKET_OWNER || found == ACLS_IGNORED ? null : found;
    }

    /**
     * Returns the ACL of a new object.
     *
     * @throws io.spirula.rgw.message.S3Exception with AccessControlListNotSupported if ACLs are disabled and the
     *     request specifies one other than bucket-owner-full-control, or private from the bucket's owner
     */
    public AccessControlList ofNewObject(AclHeaders requested, String writer, String bucketOwner) {
        boolean toBucketOwner = requested.canned() == CannedAcl.BUCKET_OWNER_FULL_CONTROL
                || requested.canned() == CannedAcl.PRIVATE && writer.equals(bucketOwner);
        if (!requested.isEmpty() && !toBucketOwner) {
            requireAcls();
        }
        return this == BUCKET_OWNER_ENFORCED || this == BUCKET_OWNER_PREFERRED && toBucketOwner
                ? AccessControlList.ofPrivate(bucketOwner)
                : requested.forOwner(this == BUCKET_OWNER ? bucketOwner : writer, bucketOwner);
    }

    /**
     * Checks that this ownership setting allows ACLs to be set.
     *
     * @throws io.spirula.rgw.message.S3Exception with AccessControlListNotSupported otherwise
     */
    public void requireAcls() {
        S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.throwIf(this == BUCKET_OWNER_ENFORCED);
    }

    /**
     * Checks that an ACL would take effect.
     *
     * @throws io.spirula.rgw.message.S3Exception with AccessControlListNotSupported otherwise
     */
    public void requireEffective(AccessControlList acl) {
        S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.throwIf(this == ACLS_IGNORED && acl.isShared());
    }

    /**
     * Checks that this ownership setting can apply to a bucket with the given ACL.
     *
     * @throws io.spirula.rgw.message.S3Exception with InvalidBucketAclWithObjectOwnership otherwise
     */
    public void requireCompatible(AccessControlList bucketAcl) {
        S3Error.INVALID_BUCKET_ACL_WITH_OBJECT_OWNERSHIP.throwIf(this == BUCKET_OWNER_ENFORCED && bucketAcl.isShared());
    }

    /** Returns the name in S3's documents. */
    @Override
    public String toString() {
        return text;
    }
}
