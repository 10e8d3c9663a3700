package io.spirula.tools.deploy;

import io.spirula.host.disk.DiskDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option with which a command finds its cluster. */
class ClusterOptions {
    /** The file of a host whose server has a home. */
    static final Path HOST_CONF = Path.of("/etc/ceph/ceph.conf");

    @Option(
            names = {"-c", "--conf"},
            paramLabel = "FILE|DIR",
            description = "A ceph.conf, or a disk of a server (default: CEPH_CONF, or /etc/ceph/ceph.conf).")
    @Nullable
    Path conf;

    /**
     * Returns the cluster's ceph.conf, which need not exist. Of a list in CEPH_CONF, the first existing file counts.
     */
    Path conf(Map<String, String> environment) {
        String list = environment.getOrDefault("CEPH_CONF", "");
        Path given = conf != null
                ? conf
                : list.isBlank()
                        ? HOST_CONF
                        : Stream.of(list.split("[,;]"))
                                .map(file -> Path.of(file.strip()))
                                .filter(Files::exists)
                                .findFirst()
                                .orElse(Path.of(list));
        return Files.isDirectory(given) ? new DiskDirectory(given).conf() : given;
    }

    /** The options of a command that changes the cluster. */
    static final class ForChange extends ClusterOptions {
        @Option(names = "--dry-run", description = "Only check, and print the steps.")
        boolean isDryRun;
    }
}
