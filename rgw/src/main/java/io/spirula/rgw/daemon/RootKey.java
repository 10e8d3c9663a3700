package io.spirula.rgw.daemon;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.ShellSyntax;
import io.spirula.common.env.TextFile;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.rgw.storage.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the key that a gateway's first user gets: on the command line, in the environment, or in files. */
public final class RootKey {
    /** The variables of the access key and of the secret key: Spirula's, then MinIO's. */
    private static final List<List<String>> VARIABLES =
            List.of(List.of("RGW_ACCESS_KEY", "RGW_SECRET_KEY"), List.of("MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"));

    private RootKey() {}

    /**
     * Returns the key in the environment, or null if there is none. With the suffix _FILE, a variable names a file.
     *
     * @throws ConfigException if only a half of the key is set, or a file cannot be read
     */
    public static User.@Nullable AccessKey in(Map<String, String> environment) {
        for (List<String> names : VARIABLES) {
            User.AccessKey key = of(
                    value(environment, names.getFirst()),
                    value(environment, names.getLast()),
                    String.join(" and ", names));
            if (key != null) {
                return key;
            }
        }
        return null;
    }

    /**
     * Returns a key, or null if neither of its halves is given.
     *
     * @param source the names of both options or variables, for errors
     * @throws ConfigException if a half is missing or empty
     */
    public static User.@Nullable AccessKey of(@Nullable String accessKey, @Nullable String secretKey, String source) {
        if (accessKey == null && secretKey == null) {
            return null;
        }
        if (accessKey == null || secretKey == null) {
            throw new ConfigException(source + " belong together");
        }
        if (accessKey.isBlank() || secretKey.isBlank()) { // A script has probably named a variable that is not set.
            throw new ConfigException(source + " must not be empty");
        }
        return new User.AccessKey(accessKey, secretKey, "", true);
    }

    /**
     * Refuses a new key whose secret can be guessed.
     *
     * @param isLoopbackOnly whether the gateway serves only loopback
     * @throws ConfigException with the reason
     */
    public static void requireSafe(User.@Nullable AccessKey key, boolean isLoopbackOnly) {
        if (key != null) {
            GuessableSecrets.refusal(key.secretKey(), isLoopbackOnly).ifPresent(reason -> {
                throw new ConfigException("the root's secret key " + reason);
            });
        }
    }

    /** Returns the command that shows the root's keys, given the option and the path that lead to the store. */
    public static String commandToShow(String option, Path path) {
        String home = System.getProperty("spirula.home"); // The reader's PATH may lack the program, or have Ceph's.
        String program = home == null ? "radosgw-admin" : quoted(home + "/bin/radosgw-admin");
        return program + " " + option + " " + quoted(path.toAbsolutePath().toString()) + " user info --uid "
                + User.FIRST;
    }

    /** Returns the keys that have all rights of the first user now, the oldest first. */
    public static List<User.AccessKey> usable(@Nullable User root) {
        return root == null || root.suspended()
                ? List.of()
                : root.keys().stream()
                        .filter(key -> key.active() && key.subuser().isEmpty())
                        .toList();
    }

    /**
     * Returns a variable, or the line in the file that the variable with the suffix _FILE names, or else null. Line
     * breaks at the end do not count: a Kubernetes Secret that was made from a file has one.
     *
     * @throws ConfigException if both are set, or the file cannot be read
     */
    public static @Nullable String value(Map<String, String> environment, String name) {
        String file = environment.get(name + "_FILE");
        if (file == null) {
            String value = environment.get(name);
            return value == null ? null : ShellSyntax.withoutComment(name, value.replaceFirst("[\r\n]+\\z", ""));
        }
        if (environment.containsKey(name)) {
            throw new ConfigException("set either " + name + " or " + name + "_FILE");
        }
        // As in MinIO, a bare name may be that of a container's secret.
        Path path = Files.exists(Path.of(file))
                ? Path.of(file)
                : Path.of("/run/secrets").resolve(file);
        try {
            return TextFile.secret(path);
        } catch (IOException e) {
            throw new ConfigException(name + "_FILE: " + e.getMessage(), e);
        }
    }
}
