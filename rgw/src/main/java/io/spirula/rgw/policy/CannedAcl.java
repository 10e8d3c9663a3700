package io.spirula.rgw.policy;

import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Grantee.CanonicalUser;
import io.spirula.rgw.policy.Grantee.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The predefined ACLs that {@code x-amz-acl} names. */
public enum CannedAcl {
    PRIVATE("private"),
    PUBLIC_READ("public-read", new Grant(Group.ALL_USERS, Permission.READ)),
    PUBLIC_READ_WRITE(
            "public-read-write",
            new Grant(Group.ALL_USERS, Permission.READ),
            new Grant(Group.ALL_USERS, Permission.WRITE)),
    AUTHENTICATED_READ("authenticated-read", new Grant(Group.AUTHENTICATED_USERS, Permission.READ)),
    LOG_DELIVERY_WRITE(
            "log-delivery-write",
            new Grant(Group.LOG_DELIVERY, Permission.WRITE),
            new Grant(Group.LOG_DELIVERY, Permission.READ_ACP)),
    /** On AWS, this also lets EC2 read. No such service exists here. */
    AWS_EXEC_READ("aws-exec-read"),
    BUCKET_OWNER_READ("bucket-owner-read"),
    BUCKET_OWNER_FULL_CONTROL("bucket-owner-full-control");

    private final String text;
    private final List<Grant> grants;

    CannedAcl(String text, Grant... grants) {
        this.text = text;
        this.grants = List.of(grants);
    }

    /**
     * Returns the canned ACL with a name such as {@code public-read}.
     *
     * @throws S3Exception with InvalidArgument if there is none
     */
    public static CannedAcl named(String name) {
        return Stream.of(values())
                .filter(acl -> acl.text.equals(name))
                .findFirst()
                .orElseThrow(() -> S3Exception.ofArgument("x-amz-acl", name, "There is no canned ACL " + name));
    }

    /** Returns the ACL for a bucket or an object of {@code owner}. For a bucket, both owners are the same. */
    public AccessControlList forOwner(String owner, String bucketOwner) {
        List<Grant> all = new ArrayList<>(grants);
        all.add(new Grant(new CanonicalUser(owner), Permission.FULL_CONTROL));
        if (!owner.equals(bucketOwner) && (this == BUCKET_OWNER_READ || this == BUCKET_OWNER_FULL_CONTROL)) {
            Permission permission = this == BUCKET_OWNER_READ ? Permission.READ : Permission.FULL_CONTROL;
            all.add(new Grant(new CanonicalUser(bucketOwner), permission));
        }
        return new AccessControlList(owner, all);
    }

    @Override
    public String toString() {
        return text;
    }
}
