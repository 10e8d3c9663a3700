package io.spirula.rgw.auth;

import org.jspecify.annotations.Nullable;

/** Keeps the latest signing keys, each of which costs four HMACs and serves a user for a day. Any thread may use it. */
final class SigningKeyCache {
    private record CachedKey(CredentialScope scope, String secret, byte[] key) {}

    /**
     * The cached signing keys, by hash of the access key. Races for a slot are harmless, because entries are immutable.
     */
    private final @Nullable CachedKey[] latest = new CachedKey[256];

    /** Returns the cached or newly derived SigV4 signing key. The caller must not modify the array. */
    byte[] derive(CredentialScope scope, String secret) {
        int slot = Math.floorMod(scope.accessKey().hashCode(), latest.length);
        CachedKey known = latest[slot];
        if (known == null || !known.scope.equals(scope) || !known.secret.equals(secret)) {
            known = new CachedKey(scope, secret, scope.signingKey(secret));
            latest[slot] = known;
        }
        return known.key;
    }
}
