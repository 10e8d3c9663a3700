package io.spirula.tools.vstart;

import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --dir}, whose default is the directory of the file that {@code CEPH_CONF} names. */
final class DirectoryOption {
    @Option(names = "--dir", paramLabel = "DIR", description = "The cluster's directory (default: that of $CEPH_CONF).")
    @Nullable
    Path dir;

    /**
     * Returns the directory of a cluster that exists.
     *
     * @throws CommandFailed if there is no cluster
     */
    ClusterDirectory existing(Map<String, String> environment) throws IOException {
        ClusterDirectory clusterDir = resolve(environment);
        if (!clusterDir.exists()) {
            throw new CommandFailed("vstart: no cluster in " + clusterDir.root());
        }
        return clusterDir;
    }

    /**
     * Returns the directory of a cluster that need not exist yet.
     *
     * @throws CommandFailed if the option is absent and {@code CEPH_CONF} may belong to another cluster
     */
    ClusterDirectory resolve(Map<String, String> environment) throws IOException {
        if (dir != null) {
            return at(dir);
        }
        String conf = environment.getOrDefault("CEPH_CONF", "");
        if (conf.isEmpty()) {
            throw new CommandFailed("vstart: name the cluster's directory with --dir, or set CEPH_CONF");
        }
        ClusterDirectory clusterDir = at(Path.of(conf).resolveSibling("."));
        if (!Path.of(conf).endsWith("ceph.conf")
                || !(clusterDir.exists() ? clusterDir.isOwn() : isVacant(clusterDir))) {
            throw new CommandFailed(
                    "vstart: CEPH_CONF (" + conf + ") names no cluster of vstart: name a directory with --dir");
        }
        return clusterDir;
    }

    /** Returns whether a directory is absent or empty, and is not part of the system's configuration. */
    private static boolean isVacant(ClusterDirectory clusterDir) throws IOException {
        return (Files.notExists(clusterDir.root())
                        || ClusterDirectory.contents(clusterDir.root()).isEmpty())
                && !clusterDir.root().endsWith("etc/ceph")
                && !clusterDir.root().startsWith(at(Path.of("/etc")).root());
    }

    private static ClusterDirectory at(Path directory) throws IOException {
        return new ClusterDirectory(realDirectory(directory.toAbsolutePath().normalize()));
    }

    /**
     * Returns the canonical path of a cluster directory, which need not exist yet, with all symbolic links resolved. A
     * cluster's daemons are recognized by this path in their command lines, so it must always be spelled the same way.
     */
    private static Path realDirectory(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent == null || Files.isDirectory(path)) {
            return path.toRealPath();
        }
        Path real = realDirectory(parent).resolve(path.getFileName());
        if (Files.isSymbolicLink(real) && Files.notExists(real)) {
            return realDirectory(real.resolveSibling(Files.readSymbolicLink(real)));
        }
        if (Files.exists(real, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailed("vstart: " + path + " is not a directory");
        }
        return real;
    }
}
