package io.spirula.rgw.daemon;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored keys of the first user that would be refused as new ones, for the log and the cluster's health. Used on
 * the gateway's main reactor.
 */
final class GuessableRootKeys {
    private static final Logger LOG = LoggerFactory.getLogger(GuessableRootKeys.class);

    private final UserRegistry users;
    private final String admin;
    private final boolean isLoopbackOnly;
    private CompletableFuture<?> lookup = CompletableFuture.allOf();
    private List<String> warnings = List.of();

    /** @param admin the beginning of a suggested command: see {@link AdminCommandLine} */
    GuessableRootKeys(UserRegistry users, String admin, boolean isLoopbackOnly) {
        this.users = users;
        this.admin = admin;
        this.isLoopbackOnly = isLoopbackOnly;
    }

    /** Returns a line for each key that is known so far, and reads the user again. A new line also goes to the log. */
    List<String> refresh() {
        if (lookup.isDone()) { // Other checks report a store that cannot be read.
            lookup = FutureFailures.attempt(() -> users.find(User.FIRST)).thenAccept(root -> {
                List<String> found = root == null ? List.of() : warningsOf(root);
                found.stream().filter(line -> !warnings.contains(line)).forEach(LOG::warn);
                warnings = found;
            });
        }
        return warnings;
    }

    private List<String> warningsOf(User root) {
        return root.keys().stream()
                .filter(key -> key.active()
                        && GuessableSecrets.refusal(key.secretKey(), isLoopbackOnly)
                                .isPresent())
                .map(key -> quoted(LogRateLimiter.printable(key.accessKey())))
                .map(key -> "the root's key " + key + " works only from loopback, because its secret can be guessed:"
                        + " restart with RGW_ACCESS_KEY=" + key + " and a better RGW_SECRET_KEY, or run '" + admin
                        + " key create --uid admin --access-key " + key + " --gen-secret'")
                .toList();
    }
}
