package io.spirula.rgw.policy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.util.Comparator;
import java.util.List;

/**
 * The access control list of a bucket or an object. Grants to groups come first, then those to users by ID, as radosgw
 * lists them.
 */
public record AccessControlList(String owner, List<Grant> grants) {
    public static final Codec<AccessControlList> CODEC = Codec.of(
            (acl, out) -> out.struct(1, 1, body -> body.string(acl.owner).list(acl.grants, Grant.CODEC::encode)),
            in -> in.struct(
                    1, (body, version) -> new AccessControlList(body.string(), body.list(Grant.CODEC::decode))));

    private static final Comparator<Grant> ORDER =
            Comparator.comparing(grant -> grant.grantee() instanceof Grantee.CanonicalUser user ? user.id() : "");

    public AccessControlList {
        grants = grants.stream().sorted(ORDER).toList();
    }

    /** Returns the ACL that gives the owner full control, and nobody else anything. */
    public static AccessControlList ofPrivate(String owner) {
        return CannedAcl.PRIVATE.forOwner(owner, owner);
    }

    /** Decodes the output of {@link #toStored}. Empty bytes stand for the private ACL of {@code owner}. */
    public static AccessControlList ofStored(Bytes stored, String owner) {
        return stored.isEmpty() ? ofPrivate(owner) : CODEC.fromBytes(stored);
    }

    /** Returns the form that is stored with a bucket or an object. It is empty for the private ACL. */
    public Bytes toStored() {
        return equals(ofPrivate(owner)) ? Bytes.EMPTY : CODEC.toBytes(this);
    }

    /** Returns whether this ACL permits something to a requester. Owners may always read and write the ACL. */
    public boolean allows(Identity identity, Permission permission) {
        boolean ofAcl = permission == Permission.READ_ACP || permission == Permission.WRITE_ACP;
        for (Grant grant : grants) {
            if (grant.permission().includes(permission) && grant.grantee().includes(identity)) {
                return true;
            }
        }
        return ofAcl && identity.owns(owner);
    }

    /** Returns whether this ACL grants anything to everyone or to everyone with an account. */
    public boolean isPublic() {
        return grants.stream().anyMatch(AccessControlList::isPublic);
    }

    /** Returns whether this ACL grants something to others than the owner. */
    public boolean isShared() {
        return !grants.stream()
                .allMatch(grant -> grant.grantee() instanceof Grantee.CanonicalUser user
                        && user.id().equals(owner));
    }

    AccessControlList withoutPublicGrants() {
        return new AccessControlList(
                owner, grants.stream().filter(grant -> !isPublic(grant)).toList());
    }

    private static boolean isPublic(Grant grant) {
        return grant.grantee() instanceof Grantee.Group group && group.isPublic();
    }
}
