package io.spirula.common.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the configuration file of a program, and with it the cluster's name. Ceph: md_config_t::parse_config_files. */
final class ConfFiles {
    private static final String USUAL_CLUSTER = "ceph";

    private final @Nullable String cluster;
    private final Map<String, String> environment;

    /** A configuration file and the name of its cluster. */
    record Found(CephConf conf, String cluster) {}

    /** @param cluster the cluster's name on the command line, if there is one */
    ConfFiles(@Nullable String cluster, Map<String, String> environment) {
        this.cluster = cluster == null || cluster.isEmpty() ? null : cluster;
        this.environment = environment;
    }

    private String named() {
        return cluster == null ? USUAL_CLUSTER : cluster;
    }

    /**
     * Reads the first file that exists: of those on the command line, else of {@code CEPH_CONF}, else of the default
     * locations. The cluster's name follows from the file's name only if the command line names the file. Throws
     * ConfigException if none of the named files exists.
     *
     * @param list the files that the command line names, separated by commas or semicolons
     */
    Found find(@Nullable String list) {
        String given = list == null ? "" : list;
        String files = given.isEmpty() ? environment.getOrDefault("CEPH_CONF", "") : given;
        if (files.isEmpty()) {
            for (Path usual : usual()) {
                if (Files.isRegularFile(usual)) {
                    return new Found(CephConf.load(usual), named());
                }
            }
            return new Found(CephConf.EMPTY, named());
        }
        List<Path> paths = new ArrayList<>();
        for (String file : files.split("[,;]")) {
            if (!file.isBlank()) {
                paths.add(Path.of(file.strip().replace("$cluster", named())));
            }
        }
        for (Path path : paths) {
            if (Files.exists(path) && !Files.isDirectory(path)) {
                return new Found(
                        CephConf.load(path), given.isEmpty() || cluster != null ? named() : CephConf.clusterOf(path));
            }
        }
        throw new ConfigException("no configuration file " + files + ": name one with -c or CEPH_CONF");
    }

    private List<Path> usual() {
        String file = named() + ".conf";
        return List.of(
                Path.of("/etc/ceph", file),
                Path.of(environment.getOrDefault("HOME", "/"), ".ceph", file),
                Path.of(file));
    }
}
