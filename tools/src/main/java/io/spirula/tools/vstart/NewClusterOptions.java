package io.spirula.tools.vstart;

import static io.spirula.tools.CommandFailed.inRange;

import io.spirula.tools.CommandFailed;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code vstart start} that describe a new cluster. An option that is not given is null. */
final class NewClusterOptions {
    private static final int MOST_DAEMONS = 26;
    private static final int LAST_PORT = 65535;

    @Option(names = "--mons", paramLabel = "N", description = "The number of monitors (default: 1).")
    @Nullable
    Integer mons;

    @Option(names = "--osds", paramLabel = "N", description = "The number of OSDs (default: 3).")
    @Nullable
    Integer osds;

    @Option(names = "--mds", paramLabel = "N", description = "The number of metadata servers for CephFS (default: 0).")
    @Nullable
    Integer mds;

    @Option(names = "--port", paramLabel = "PORT", description = "The first monitor's port (default: a free one).")
    @Nullable
    Integer port;

    @Option(names = "--rgw", paramLabel = "PORT", description = "Add an S3 gateway on this port.")
    @Nullable
    Integer rgw;

    @Option(names = "--auth", paramLabel = "cephx|none", description = "The authentication (default: cephx).")
    @Nullable
    String auth;

    @Option(
            names = "--ms-mode",
            paramLabel = "secure|crc",
            description = "The mode of connections (default: secure, with cephx). 'crc' does not encrypt.")
    @Nullable
    String mode;

    @Option(
            names = "--objectstore",
            paramLabel = "rocks|memory",
            description = "The OSDs' store (default: rocks). With 'memory', an OSD loses its data when it stops.")
    @Nullable
    String objectStore;

    boolean isEmpty() {
        return Stream.of(mons, osds, mds, port, rgw, auth, mode, objectStore).allMatch(Objects::isNull);
    }

    /**
     * Returns the parameters of the new cluster.
     *
     * @param freePorts returns the first of a number of consecutive free ports
     * @throws CommandFailed if a value is out of range
     */
    ClusterSpec plan(IntUnaryOperator freePorts) {
        int monitors = mons == null ? 1 : inRange("vstart: --mons", mons, 1, MOST_DAEMONS);
        return new ClusterSpec(
                monitors,
                osds == null ? 3 : inRange("vstart: --osds", osds, 0, 1000),
                mds == null ? 0 : inRange("vstart: --mds", mds, 0, MOST_DAEMONS),
                oneOf(auth, "--auth", List.of("cephx", "none")),
                oneOf(mode, "--ms-mode", "none".equals(auth) ? List.of("crc") : List.of("secure", "crc"))
                        .equals("secure"),
                port == null
                        ? freePorts.applyAsInt(monitors)
                        : inRange("vstart: --port", port, 1, LAST_PORT - monitors),
                oneOf(objectStore, "--objectstore", List.of("rocks", "memory")),
                rgw == null ? 0 : inRange("vstart: --rgw", rgw, 1, LAST_PORT));
    }

    /**
     * Returns the value of an option that must be one of {@code choices}. If {@code value} is null, returns the first
     * choice.
     */
    private static String oneOf(@Nullable String value, String option, List<String> choices) {
        if (value != null && !choices.contains(value)) {
            throw new CommandFailed("vstart: " + option + " is " + String.join(" or ", choices) + ", not " + value);
        }
        return value == null ? choices.getFirst() : value;
    }
}
