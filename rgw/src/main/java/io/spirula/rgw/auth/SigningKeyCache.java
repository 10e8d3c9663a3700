package io.spirula.rgw.auth;

import org.jspecify.annotations.Nullable;

/** Keeps the latest signing keys, each of which costs four HMACs and serves a user for a day. Any thread may use it. */
final class SigningKeyCache {
    private record Derived(CredentialScope scope, String secret, byte[] key) {}

    /** Threads may race for a slot, because each entry is complete in itself. */
    private final @Nullable Derived[] latest = new Derived[256];

    /** Returns the key, which the caller must only read. */
    byte[] derive(CredentialScope scope, String secret) {
        int slot = Math.floorMod(scope.accessKey().hashCode(), latest.length);
        Derived known = latest[slot];
        if (known == null || !known.scope.equals(scope) || !known.secret.equals(secret)) {
            known = new Derived(scope, secret, scope.signingKey(secret));
            latest[slot] = known;
        }
        return known.key;
    }
}
