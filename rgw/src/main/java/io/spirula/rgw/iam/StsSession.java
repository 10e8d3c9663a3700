package io.spirula.rgw.iam;

import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Temporary credentials. The client keeps them as a sealed token; the gateway does not store them.
 *
 * @param user the user who asked for them
 * @param incarnation a random ID that distinguishes that user from a recreated one with the same name; null for users
 *     of IAM's API, whose IDs are random themselves
 * @param subuser the subuser who asked for them; empty or null if the user itself did
 * @param expiresMs the end of the session in milliseconds since 1970
 * @param role the role that the user has assumed; null for GetSessionToken
 * @param parentKey the {@link #fingerprint} of the permanent key that has started the session or its chain; null for
 *     web identities, and in most tokens of 0.1.0
 * @param web the identity from an OpenID Connect provider; null if a signed request asked for the session
 * @param lineage null in tokens of 0.1.0; read it with {@link SessionLineage#of}
 */
public record StsSession(
        String accessKey,
        String secretKey,
        String user,
        @Nullable String incarnation,
        @Nullable String subuser,
        long expiresMs,
        @Nullable AssumedRole role,
        @Nullable String parentKey,
        @Nullable WebUser web,
        @Nullable SessionLineage lineage) {
    /**
     * A role in one session.
     *
     * @param id the role's ID, or {@link #NO_ROLE}
     * @param session the name that the user gave the session
     * @param policies the policies that limit what the session may do, each a document or an ARN
     * @param transitive the keys of the tags that pass to the sessions that this one starts; null in tokens of 0.1.0
     */
    public record AssumedRole(
            String id,
            String session,
            List<String> policies,
            SortedMap<String, String> tags,
            @Nullable List<String> transitive) {
        /** The ID in a session that has the rights of its user, or of the policies that a token has named. */
        public static final String NO_ROLE = "";
    }

    /**
     * The part of an identity token that a session keeps.
     *
     * @param policyArns the policies that the token has named; empty if the session has a role
     * @param conditionKeys claims by their names in policies, such as {@code jwt:sub}
     */
    public record WebUser(List<String> policyArns, SortedMap<String, String> conditionKeys) {}

    /** Returns a text that changes with either half of a key. */
    public static String fingerprint(User.AccessKey key) {
        return Hmac.hash(UriEncoding.encode(key.accessKey()) + " " + UriEncoding.encode(key.secretKey()));
    }

    /** Returns the session without its secret, so that none gets into a log. */
    @Override
    public String toString() {
        return "session " + accessKey + " of " + user;
    }
}
