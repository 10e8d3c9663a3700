package io.spirula.rgw.auth;

import io.spirula.common.http.GuessableSecrets;
import io.spirula.rgw.storage.User;
import org.jspecify.annotations.Nullable;

/**
 * A secret key and the user whom it belongs to.
 *
 * @param sessionToken the token that must accompany a temporary key; null for a permanent one
 */
public record UserSecretKey(
        String user, String secret, @Nullable String sessionToken) {
    /** Returns whether this is a key of the root that only loopback may use. */
    boolean isGuessableRoot() {
        return user.equals(User.FIRST) && GuessableSecrets.isGuessable(secret);
    }

    /** Returns the user only, so that no secret gets into a log. */
    @Override
    public String toString() {
        return "key of " + user;
    }
}
