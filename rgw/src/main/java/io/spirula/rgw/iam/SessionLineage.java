package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entities from which a session derives, in their states at its start. {@link SessionRevocation} compares them with
 * the present ones. A session that starts another one passes its lineage on.
 *
 * @param issuedMs the start of this session in milliseconds since 1970
 * @param chainEndMs the time after which no session of this chain is valid, in milliseconds since 1970
 * @param userEpoch the {@link SessionRevocation#epoch} of the session's user
 * @param roleEpochs the epochs of all roles in the chain, by the roles' IDs
 * @param provider the registered provider whose token has started the chain; null if there is none
 */
public record SessionLineage(
        long issuedMs,
        long chainEndMs,
        String userEpoch,
        SortedMap<String, String> roleEpochs,
        @Nullable ProviderClient provider) {
    /** The longest life of a session with all that derive from it. Otherwise a role could renew itself forever. */
    public static final Duration MAX_LIFETIME = Duration.ofHours(36);

    /** The maximum number of different roles in a chain. Each request loads all of them. */
    static final int MAX_ROLES = 10;

    /** The ID of an OpenID Connect provider, and the client ID for which it has issued a token. */
    public record ProviderClient(String id, String clientId) {}

    /** Returns the lineage of a session that a permanent key or an identity token starts. */
    public static SessionLineage startedBy(User user, @Nullable ProviderClient provider, long nowMs) {
        return new SessionLineage(
                nowMs, nowMs + MAX_LIFETIME.toMillis(), SessionRevocation.epoch(user), new TreeMap<>(), provider);
    }

    /**
     * Returns the lineage of a session. A token of 0.1.0 has none, so it counts as issued at the earliest possible time
     * and before any change of an epoch, and no session that it starts outlasts it.
     */
    public static SessionLineage of(StsSession session) {
        if (session.lineage() != null) {
            return session.lineage();
        }
        SortedMap<String, String> roles = new TreeMap<>();
        if (session.role() != null && !session.role().id().equals(StsSession.AssumedRole.NO_ROLE)) {
            roles.put(session.role().id(), "");
        }
        return new SessionLineage(session.expiresMs() - MAX_LIFETIME.toMillis(), session.expiresMs(), "", roles, null);
    }

    /** Returns the lineage of a session that assumes a role. Fails with LimitExceeded if the chain is too long. */
    public SessionLineage through(Role role, long nowMs) {
        SortedMap<String, String> roles = new TreeMap<>(roleEpochs);
        roles.putIfAbsent(role.id(), SessionRevocation.epoch(role));
        S3Error.LIMIT_EXCEEDED.throwIf(roles.size() > MAX_ROLES, "A chain has up to " + MAX_ROLES + " roles.");
        return new SessionLineage(nowMs, chainEndMs, userEpoch, roles, provider);
    }
}
