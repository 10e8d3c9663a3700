package io.spirula.common.daemon;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.HostName;
import io.spirula.common.deployment.DeploymentMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the properties of this host that a daemon reports to the cluster. Ceph: collect_sys_info. */
public final class HostMetadata {
    private HostMetadata() {}

    public static SortedMap<String, String> collect() {
        SortedMap<String, String> facts = collect(Path.of("/"));
        facts.put(GatedFormat.METADATA_KEY, Integer.toString(GatedFormat.newestLevel()));
        String version = System.getProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY);
        if (version != null) {
            facts.put(ReportedCephVersion.SPIRULA_VERSION_KEY, version);
        }
        return facts;
    }

    /** Collects the properties from the files below {@code root}. Omits those that are not available. */
    static SortedMap<String, String> collect(Path root) {
        SortedMap<String, String> facts = new TreeMap<>();
        String arch = System.getProperty("os.arch", "");
        facts.put("arch", arch.equals("amd64") ? "x86_64" : arch);
        Path processors = root.resolve("proc/cpuinfo");
        facts.put("cpu", value(processors, "model name\\s*:\\s*(.*)"));
        Path release = root.resolve("etc/os-release");
        facts.put("distro", value(release, "ID=\"?([^\"]*)\"?"));
        facts.put("distro_description", value(release, "PRETTY_NAME=\"?([^\"]*)\"?"));
        facts.put("distro_version", value(release, "VERSION_ID=\"?([^\"]*)\"?"));
        facts.put("hostname", HostName.full());
        facts.put("kernel_description", value(root.resolve("proc/version"), ".*?(#.*)"));
        facts.put("kernel_version", System.getProperty("os.version", ""));
        Path memory = root.resolve("proc/meminfo");
        facts.put("mem_swap_kb", value(memory, "SwapTotal:\\s*(\\d+).*"));
        facts.put("mem_total_kb", value(memory, "MemTotal:\\s*(\\d+).*"));
        facts.put("os", System.getProperty("os.name", ""));
        facts.values().removeIf(String::isEmpty);
        return facts;
    }

    /** Returns how this process was started, under the keys of {@link DeploymentMetadata}. */
    static SortedMap<String, String> deployment() {
        SortedMap<String, String> facts = deployment(
                Path.of("/proc/self/cgroup"),
                System.getenv(),
                ProcessHandle.current().pid());
        String home = System.getProperty("spirula.home");
        if (home != null) {
            facts.put(
                    DeploymentMetadata.BIN,
                    Path.of(home, "bin").toAbsolutePath().normalize().toString());
        }
        return facts;
    }

    static SortedMap<String, String> deployment(Path cgroups, Map<String, String> environment, long pid) {
        SortedMap<String, String> facts = new TreeMap<>(Map.of(DeploymentMetadata.KIND, DeploymentMetadata.OTHER));
        String directory = environment.get(DeploymentMetadata.VSTART_DIR_VARIABLE);
        String unit = value(cgroups, "\\d+:(?:name=systemd)?:/system\\.slice/(?:.*/)?([^/]+)\\.service");
        // A shell may belong to a unit, such as that of sshd, which has not started the daemon.
        boolean isOwnUnit = unit.matches("spirula|ceph-\\w+@.+")
                || (!unit.isEmpty() && Long.toString(pid).equals(environment.get("SYSTEMD_EXEC_PID")));
        if (directory != null) {
            facts.put(DeploymentMetadata.KIND, DeploymentMetadata.VSTART);
            facts.put(DeploymentMetadata.VSTART_DIR, directory);
        } else if (isOwnUnit) {
            facts.put(DeploymentMetadata.KIND, DeploymentMetadata.SYSTEMD);
            facts.put(DeploymentMetadata.UNIT, unit);
        }
        return facts;
    }

    /** Returns the load average of the last minute divided by the number of processors, or 0 if it is unknown. */
    public static double loadPerProcessor() {
        String load = value(Path.of("/proc/loadavg"), "([0-9.]+) .*");
        return load.isEmpty()
                ? 0
                : Double.parseDouble(load) / Runtime.getRuntime().availableProcessors();
    }

    /**
     * Returns the first capturing group of the first line in a file that matches a pattern, or an empty text if there
     * is none.
     */
    static String value(Path file, String pattern) {
        Pattern line = Pattern.compile(pattern);
        try (var lines = Files.lines(file)) {
            return lines.map(line::matcher)
                    .filter(Matcher::matches)
                    .map(matched -> matched.group(1))
                    .findFirst()
                    .orElse("");
        } catch (IOException | UncheckedIOException e) {
            return "";
        }
    }
}
