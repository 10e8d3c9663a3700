package io.spirula.rgw.policy;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sender of a request, as policies and ACLs see it. */
public sealed interface Identity {
    /** Returns the IDs that stand for this identity as an owner and in grants. */
    default Set<String> canonicalIds() {
        return Set.of();
    }

    /** Returns the ID of the IAM account that this identity belongs to, or null. */
    default @Nullable String account() {
        return null;
    }

    /** Returns whether this is the root user of an IAM account, who needs no policy for the account's resources. */
    default boolean isRoot() {
        return false;
    }

    /** Returns a value that distinguishes a user or a role from a deleted one of the same name; otherwise empty. */
    default String incarnation() {
        return "";
    }

    default boolean owns(String ownerId) {
        return canonicalIds().contains(ownerId);
    }

    /** A request without credentials. */
    record Anonymous() implements Identity {}

    /** An RGW user. The tenant is empty for the default tenant; {@code member} is null outside IAM accounts. */
    record User(String tenant, String id, @Nullable AccountMembership member, String incarnation) implements Identity {
        public User(String tenant, String id, @Nullable AccountMembership member) {
            this(tenant, id, member, "");
        }

        @Override
        public Set<String> canonicalIds() {
            String canonical = tenant.isEmpty() ? id : tenant + "$" + id;
            return member == null ? Set.of(canonical) : Set.of(canonical, member.account());
        }

        @Override
        public @Nullable String account() {
            return member == null ? null : member.account();
        }

        @Override
        public boolean isRoot() {
            return member != null && member.root();
        }
    }

    /** A user's membership in an IAM account. The path starts and ends with a slash. */
    record AccountMembership(String account, String path, String name, boolean root) {}

    /** Temporary credentials of a role. The account is null for roles that belong to a tenant only. */
    record RoleSession(
            String tenant, @Nullable String account, String path, String role, String session, String incarnation)
            implements Identity {
        public RoleSession(String tenant, @Nullable String account, String path, String role, String session) {
            this(tenant, account, path, role, session, "");
        }

        @Override
        public Set<String> canonicalIds() {
            return Stream.ofNullable(account).collect(Collectors.toSet());
        }
    }

    /** A user that an OpenID Connect provider vouches for. The provider is its URL without the scheme. */
    record WebIdentity(String provider) implements Identity {}

    /** A service principal, under which the gateway itself accesses buckets. */
    record Service(String name) implements Identity {
        /** The service principal that writes server access logs. */
        public static final Service LOGGING = new Service("logging.s3.amazonaws.com");
    }
}
