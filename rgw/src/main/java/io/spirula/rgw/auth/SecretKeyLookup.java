package io.spirula.rgw.auth;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the secret keys that belong to access keys. */
@FunctionalInterface
public interface SecretKeyLookup {
    /**
     * Returns the key with this access key, or null if there is none. An expired key fails with ExpiredToken.
     *
     * @param sessionToken the token that the request contains. Temporary keys are found only with theirs.
     */
    CompletableFuture<@Nullable UserSecretKey> find(String accessKey, @Nullable String sessionToken);
}
