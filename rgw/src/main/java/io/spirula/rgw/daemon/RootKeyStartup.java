package io.spirula.rgw.daemon;

import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the first user's key at the start of a gateway, if the operator has changed it since the last start. A
 * restart with the same key leaves the user alone, so it brings no removed key back and undoes no new secret.
 *
 * @param name the gateway's name
 * @param isLoopbackOnly whether the gateway serves only loopback
 */
record RootKeyStartup(InitialAdminUser first, String name, boolean isLoopbackOnly) {
    private static final Logger LOG = LoggerFactory.getLogger(RootKeyStartup.class);

    /**
     * The first user's key after a start.
     *
     * @param key the given key if it is valid, and else the oldest; null if there is none
     * @param isGenerated whether this start has generated it
     */
    record Outcome(User.@Nullable AccessKey key, boolean isGenerated) {
        static final Outcome NONE = new Outcome(null, false);
    }

    /** Fails with a {@link io.spirula.common.config.ConfigException} if a new secret can be guessed. */
    CompletableFuture<Outcome> apply(User.@Nullable AccessKey given) {
        return GivenRootKeys.read(first.metadata().settings())
                .thenCompose(earlier -> first.metadata()
                        .users()
                        .find(User.FIRST)
                        .thenCompose(stored -> {
                            boolean isStored = stored != null
                                    && stored.keys().stream().anyMatch(key -> given == null || isSame(key, given));
                            if (isStored
                                    || !earlier.isNews(name, given)) { // It also starts while its store refuses writes.
                                first.background().start("record the root's key", () -> earlier.record(name, given));
                                return CompletableFuture.completedFuture(unchanged(stored, given));
                            }
                            RootKey.requireSafe(given, isLoopbackOnly);
                            return first.find(given)
                                    .thenCompose(key -> earlier.record(name, given)
                                            .thenApply(unused -> new Outcome(key, given == null)));
                        }));
    }

    private static boolean isSame(User.AccessKey stored, User.AccessKey given) {
        return stored.accessKey().equals(given.accessKey())
                && stored.secretKey().equals(given.secretKey());
    }

    private static Outcome unchanged(@Nullable User stored, User.@Nullable AccessKey given) {
        List<User.AccessKey> usable = RootKey.usable(stored);
        if (given != null && usable.contains(given)) {
            return new Outcome(given, false);
        }
        if (given != null) {
            LOG.warn(
                    "the root's key {} has been removed, disabled or changed since a start first got it, and stays so;"
                            + " a start with another secret key sets it again",
                    given.accessKey());
        }
        return new Outcome(usable.isEmpty() ? null : usable.getFirst(), false);
    }
}
