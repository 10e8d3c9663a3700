package io.spirula.rgw.auth;

import org.jspecify.annotations.Nullable;

/**
 * A secret key and the user whom it belongs to.
 *
 * @param sessionToken the token that must accompany a temporary key; null for a permanent one
 */
public record UserSecretKey(
        String user, String secret, @Nullable String sessionToken) {
    /** Returns the user only, so that no secret gets into a log. */
    @Override
    public String toString() {
        return "key of " + user;
    }
}
