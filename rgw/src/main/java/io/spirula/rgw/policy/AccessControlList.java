package io.spirula.rgw.policy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Encoder;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The access control list of a bucket or an object. Grants to groups come first, then those to users by ID, as radosgw
 * lists them.
 */
public record AccessControlList(String owner, List<Grant> grants, PrincipalBindings bindings) {
    public static final Codec<AccessControlList> CODEC = Codec.of(
            AccessControlList::encode,
            in -> in.struct(
                    2,
                    (body, version) -> new AccessControlList(
                            body.string(),
                            body.list(Grant.CODEC::decode),
                            version < 2 ? PrincipalBindings.NONE : new PrincipalBindings(body.string()))));

    private static final Comparator<Grant> ORDER =
            Comparator.comparing(grant -> grant.grantee() instanceof Grantee.CanonicalUser user ? user.id() : "");

    public AccessControlList {
        grants = grants.stream().sorted(ORDER).toList();
    }

    public AccessControlList(String owner, List<Grant> grants) {
        this(owner, grants, PrincipalBindings.NONE);
    }

    /** Appends the bindings, if there are any, as version 2. */
    private void encode(Encoder out) {
        String bound = bindings.toStored();
        out.struct(bound == null ? 1 : 2, 1, body -> {
            body.string(owner).list(grants, Grant.CODEC::encode);
            if (bound != null) {
                body.string(bound);
            }
        });
    }

    /** Returns the IDs of the owner and of the users with grants. */
    public Stream<String> userIds() {
        Stream<String> grantees = grants.stream()
                .flatMap(grant ->
                        grant.grantee() instanceof Grantee.CanonicalUser user ? Stream.of(user.id()) : Stream.empty());
        return Stream.concat(Stream.of(owner), grantees).distinct();
    }

    public AccessControlList withBindings(PrincipalBindings other) {
        return new AccessControlList(owner, grants, other);
    }

    /** Returns this ACL with another owner, who has full control. The former owner loses its grants. */
    AccessControlList transferredTo(String other) {
        if (owner.equals(other)) {
            return this;
        }
        List<Grantee> owners = List.of(new Grantee.CanonicalUser(owner), new Grantee.CanonicalUser(other));
        Stream<Grant> kept = grants.stream().filter(grant -> !owners.contains(grant.grantee()));
        return new AccessControlList(
                other,
                Stream.concat(kept, ofPrivate(other).grants.stream()).toList(),
                bindings.without(PrincipalName.ofUserId(other)));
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
        List<PrincipalName> reused = bindings.reusedBy(identity);
        for (Grant grant : grants) {
            if (grant.permission().includes(permission)
                    && grant.grantee().includes(identity)
                    && !(grant.grantee() instanceof Grantee.CanonicalUser user
                            && reused.contains(PrincipalName.ofUserId(user.id())))) {
                return true;
            }
        }
        return ofAcl && identity.owns(owner) && !reused.contains(PrincipalName.ofUserId(owner));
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
                owner, grants.stream().filter(grant -> !isPublic(grant)).toList(), bindings);
    }

    private static boolean isPublic(Grant grant) {
        return grant.grantee() instanceof Grantee.Group group && group.isPublic();
    }
}
