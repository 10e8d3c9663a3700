package io.spirula.it.interop;

import io.spirula.it.tier.UpstreamRelease;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;

/**
 * Runs an upstream Ceph cluster on the loopback interface with cephx: one monitor, one manager, and OSDs with BlueStore
 * on files. The Python harness creates it, by way of {@code it/system/start-upstream}. Closing it deletes the cluster.
 */
public final class UpstreamCluster implements AutoCloseable {
    private static final String OPTIONS = """
            osd pool default size = 2
            osd pool default min size = 1
            mon allow pool delete = true
            mon warn on insecure global id reclaim = false
            mon warn on insecure global id reclaim allowed = false
            """;

    private static final String OSD_OPTIONS = """
            bluestore block size = 4294967296
            osd memory target = 1073741824
            """;

    /** The manager imports even the modules that are not enabled. Those that are always on must stay available. */
    private static final String WITHOUT_OPTIONAL_MODULES = """
            mgr initial modules =
            mgr disabled modules = alerts diskprediction_local influx insights iostat localpool mirroring nfs \
            osd_perf_query osd_support prometheus restful selftest snap_schedule stats telegraf test_orchestrator zabbix
            """;

    private final Path directory;
    private final int osds;
    private final Shell shell;

    private UpstreamCluster(Path directory, UpstreamRelease release, int osds) {
        this.directory = directory;
        this.osds = osds;
        this.shell =
                new Shell(Map.of("CEPH_CONF", directory.resolve("ceph.conf").toString()), release);
    }

    public static UpstreamCluster start() throws IOException {
        return start(2, "");
    }

    /**
     * Starts a cluster whose manager has only the modules that are always on.
     *
     * @param options additional lines for the configuration of all daemons
     */
    public static UpstreamCluster start(int osds, String options) throws IOException {
        return start(UpstreamRelease.CHOSEN, osds, options);
    }

    /** Starts a cluster of a certain release, with the types of keys that this release prefers. */
    public static UpstreamCluster start(UpstreamRelease release, int osds, String options) throws IOException {
        return launch(release, osds, WITHOUT_OPTIONAL_MODULES + options);
    }

    /** Starts a cluster whose manager has all its modules and their commands, which takes more processor time. */
    public static UpstreamCluster startWithAllModules(int osds, String options) throws IOException {
        UpstreamCluster cluster = launch(UpstreamRelease.CHOSEN, osds, options);
        try {
            Await.that(
                    "the upstream manager",
                    () -> OurCeph.output(cluster.conf(), "mgr stat -f json"),
                    stat -> stat.replace(" ", "").contains("\"available\":true"));
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static UpstreamCluster launch(UpstreamRelease release, int osds, String options) throws IOException {
        UpstreamCluster cluster = new UpstreamCluster(Files.createTempDirectory("upstream-ceph"), release, osds);
        try {
            cluster.create(options);
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    public Path directory() {
        return directory;
    }

    public Path conf() {
        return directory.resolve("ceph.conf");
    }

    public Shell shell() {
        return shell;
    }

    /** Kills a daemon, like a power failure. */
    void kill(String daemon) throws IOException {
        DaemonProcess.of(directory, daemon).kill();
    }

    /** Stops an OSD in an orderly way. {@link #startOsd} starts it again. */
    public void stopOsd(int osd) throws IOException {
        DaemonProcess.of(directory, "osd." + osd).stop();
    }

    public void startOsd(int osd) {
        shell.run("ceph-osd", "-i", Integer.toString(osd), "-c", conf().toString())
                .ok();
    }

    private void create(String options) {
        shell.run(
                        "/usr/bin/python3",
                        "-B",
                        "start-upstream",
                        directory.toString(),
                        Integer.toString(osds),
                        Integer.toString(FreePorts.row(2)),
                        OPTIONS + options,
                        OSD_OPTIONS)
                .ok();
        Await.that(
                "all upstream OSDs up",
                () -> OurCeph.output(conf(), "osd stat -f json"),
                stat -> stat.contains("\"num_up_osds\":" + osds));
    }

    @Override
    public void close() {
        ProcessHandle.allProcesses()
                .filter(p -> p.info().commandLine().orElse("").contains("-c " + conf()))
                .forEach(p -> {
                    p.destroyForcibly();
                    p.onExit().join();
                });
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path dir, java.io.IOException failure) throws IOException {
                    Files.delete(dir);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
