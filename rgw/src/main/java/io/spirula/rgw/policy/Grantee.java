package io.spirula.rgw.policy;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.message.EnumLookup;
import org.jspecify.annotations.Nullable;

/** The user or predefined group to which an ACL grants a permission. */
public sealed interface Grantee {
    /** Encodes a user as an empty URI followed by the user ID, and a group as its URI. */
    Codec<Grantee> CODEC = Codec.of(Grantee::encode, Grantee::decode);

    record CanonicalUser(String id) implements Grantee {}

    /** A user by e-mail address. Only in requests: an ACL is stored with the canonical user. */
    record EmailAddress(String address) implements Grantee {}

    enum Group implements Grantee {
        ALL_USERS("http://acs.amazonaws.com/groups/global/AllUsers"),
        AUTHENTICATED_USERS("http://acs.amazonaws.com/groups/global/AuthenticatedUsers"),
        LOG_DELIVERY("http://acs.amazonaws.com/groups/s3/LogDelivery");

        private final String uri;

        Group(String uri) {
            this.uri = uri;
        }

        public String uri() {
            return uri;
        }

        /** Returns the group of a URI, or null if there is none. */
        public static @Nullable Group ofUri(String uri) {
            return EnumLookup.find(values(), Group::uri, uri);
        }

        /** Returns whether anyone, or anyone with an account, belongs to this group. */
        boolean isPublic() {
            return this != LOG_DELIVERY;
        }
    }

    private static void encode(Grantee grantee, Encoder out) {
        switch (grantee) {
            case CanonicalUser user -> out.string("").string(user.id());
            case Group group -> out.string(group.uri());
            case EmailAddress address -> throw new IllegalStateException("unresolved grantee " + address.address());
        }
    }

    private static Grantee decode(Decoder in) {
        String uri = in.string();
        if (uri.isEmpty()) {
            return new CanonicalUser(in.string());
        }
        Group group = Group.ofUri(uri);
        if (group == null) {
            throw new MalformedInput("unknown group " + uri);
        }
        return group;
    }

    /** Returns whether a grant to this grantee is one to {@code identity}. */
    default boolean includes(Identity identity) {
        return switch (this) {
            case CanonicalUser user -> identity.canonicalIds().contains(user.id());
            case EmailAddress address -> false;
            case Group.ALL_USERS -> true;
            case Group.AUTHENTICATED_USERS -> !(identity instanceof Identity.Anonymous);
            case Group.LOG_DELIVERY -> identity.equals(Identity.Service.LOGGING);
        };
    }
}
