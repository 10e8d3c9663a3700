package io.spirula.common.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Finds the configuration file of a program, and with it the cluster's name. Ceph: md_config_t::parse_config_files. */
final class ConfFileLocator {
    private ConfFileLocator() {}

    /** A configuration file and the name of its cluster. */
    record LocatedFile(CephConf conf, String cluster) {}

    /**
     * Reads the first file that exists: of those on the command line, else of {@code CEPH_CONF}, else of the default
     * locations. The cluster's name follows from the file's name only if the command line names the file.
     *
     * @param list the files that the command line names, separated by commas or semicolons
     * @param cluster the cluster's name on the command line; like the list, it is empty if there is none
     * @throws ConfigException if none of the named files exists
     */
    static LocatedFile find(String list, String cluster, Map<String, String> environment) {
        String name = cluster.isEmpty() ? "ceph" : cluster;
        String files = list.isEmpty() ? environment.getOrDefault("CEPH_CONF", "") : list;
        if (files.isEmpty()) {
            String file = name + ".conf";
            Path own = Path.of(ProcessMetavariables.home(environment), ".ceph", file);
            for (Path usual : List.of(Path.of("/etc/ceph", file), own, Path.of(file))) {
                if (Files.isRegularFile(usual)) {
                    return new LocatedFile(CephConf.load(usual), name);
                }
            }
            return new LocatedFile(CephConf.EMPTY, name);
        }
        for (String file : files.split("[,;]")) {
            Path path = Path.of(file.strip().replace("$cluster", name));
            if (!file.isBlank() && Files.exists(path) && !Files.isDirectory(path)) {
                boolean namesCluster = !list.isEmpty() && cluster.isEmpty();
                return new LocatedFile(CephConf.load(path), namesCluster ? CephConf.clusterOf(path) : name);
            }
        }
        throw new ConfigException("no configuration file " + files + ": name one with -c or CEPH_CONF");
    }
}
