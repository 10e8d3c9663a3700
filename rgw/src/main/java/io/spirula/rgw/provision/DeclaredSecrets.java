package io.spirula.rgw.provision;

import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Refuses the secret keys of a provisioning file that can be guessed, with a
 * {@link io.spirula.common.config.ConfigException}.
 *
 * @param isLoopbackOnly whether the gateway serves only loopback
 */
public record DeclaredSecrets(List<Declared> declared, boolean isLoopbackOnly) {
    /** Checks all secrets, for a store that has yet to be created. */
    public void requireSafe() {
        keys().forEach(this::requireSafe);
    }

    /** Checks the secrets that are not stored yet. */
    public CompletableFuture<Void> requireSafeOrStored(UserRegistry users) {
        List<DeclaredUser.Key> guessable = keys().filter(
                        each -> GuessableSecrets.isGuessable(each.key().secretKey()))
                .toList();
        return AsyncLoop.each(
                guessable,
                each -> users.findByKey(each.key().accessKey()).thenAccept(user -> {
                    User.AccessKey stored =
                            user == null ? null : user.key(each.key().accessKey());
                    if (stored == null || !stored.secretKey().equals(each.key().secretKey())) {
                        requireSafe(each);
                    }
                }));
    }

    private Stream<DeclaredUser.Key> keys() {
        return declared.stream()
                .flatMap(each -> each instanceof DeclaredUser user ? user.keys().stream() : Stream.of());
    }

    private void requireSafe(DeclaredUser.Key each) {
        GuessableSecrets.refusal(each.key().secretKey(), isLoopbackOnly).ifPresent(reason -> {
            throw each.origin().mistake("the secret key of " + each.key().accessKey() + " " + reason);
        });
    }
}
