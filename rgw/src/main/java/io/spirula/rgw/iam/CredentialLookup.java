package io.spirula.rgw.iam;

import io.spirula.rgw.auth.SecretKeyLookup;
import io.spirula.rgw.auth.UserSecretKey;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the keys of users, and the temporary ones that session tokens contain. */
public record CredentialLookup(UserRegistry users, KeyRing keyRing, IdGenerator ids) implements SecretKeyLookup {
    @Override
    public CompletableFuture<@Nullable UserSecretKey> find(String accessKey, @Nullable String sessionToken) {
        if (sessionToken == null) {
            return users.findByKey(accessKey).thenApply(user -> {
                User.AccessKey key = user == null ? null : user.key(accessKey);
                return user == null
                                || key == null
                                || !key.active()
                                || ServiceAccount.of(user, key.subuser())
                                        .hasExpired(ids.clock().now())
                        ? null
                        : new UserSecretKey(user.id(), key.secretKey(), null);
            });
        }
        return new SessionTokens(keyRing, ids).open(sessionToken).thenApply(session -> {
            S3Error.INVALID_TOKEN.throwUnless(session.accessKey().equals(accessKey));
            return new UserSecretKey(session.user(), session.secretKey(), sessionToken);
        });
    }
}
