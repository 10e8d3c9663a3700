package io.spirula.rgw.iam;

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
 * @param role the role that the user has assumed; null if the user acts as itself
 */
public record StsSession(
        String accessKey,
        String secretKey,
        String user,
        @Nullable String incarnation,
        @Nullable String subuser,
        long expiresMs,
        @Nullable AssumedRole role) {
    /**
     * A role in one session.
     *
     * @param id the role's ID
     * @param session the name that the user gave the session
     * @param policies documents that limit what the session may do
     */
    public record AssumedRole(String id, String session, List<String> policies, SortedMap<String, String> tags) {}

    /** Returns the session without its secret, so that none gets into a log. */
    @Override
    public String toString() {
        return "session " + accessKey + " of " + user;
    }
}
