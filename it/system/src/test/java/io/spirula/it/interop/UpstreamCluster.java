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
import java.util.UUID;

/**
 * Runs an upstream Ceph cluster on the loopback interface with cephx: one monitor, one manager, and OSDs with BlueStore
 * on files. Closing it deletes the cluster.
 */
public final class UpstreamCluster implements AutoCloseable {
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
     * Starts a cluster.
     *
     * @param options additional lines for the configuration of all daemons
     */
    public static UpstreamCluster start(int osds, String options) throws IOException {
        return start(UpstreamRelease.CHOSEN, osds, options);
    }

    /** Starts a cluster of a certain release, with the types of keys that this release prefers. */
    public static UpstreamCluster start(UpstreamRelease release, int osds, String options) throws IOException {
        UpstreamCluster cluster = new UpstreamCluster(Files.createTempDirectory("upstream-ceph"), release, osds);
        try {
            cluster.create(options);
            return cluster;
        } catch (AssertionError | IOException e) {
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
        run("ceph-osd", "-i", Integer.toString(osd));
    }

    private void create(String options) throws IOException {
        int port = FreePorts.row(2);
        String fsid = UUID.randomUUID().toString();
        String addresses = "[v2:127.0.0.1:" + port + ",v1:127.0.0.1:" + (port + 1) + "]";
        Files.createDirectories(directory.resolve("run"));
        Files.createDirectories(directory.resolve("log"));
        Files.writeString(conf(), """
            [global]
            fsid = %2$s
            mon host = %3$s
            mon initial members = a
            public network = 127.0.0.0/8
            osd pool default size = 2
            osd pool default min size = 1
            osd crush chooseleaf type = 0
            osd pool default pg autoscale mode = off
            run dir = %1$s/run
            admin socket = %1$s/run/$name.asok
            log file = %1$s/log/$name.log
            pid file = %1$s/run/$name.pid
            keyring = %1$s/keyring
            mon data = %1$s/$name
            mgr data = %1$s/$name
            osd data = %1$s/$name
            mon allow pool delete = true
            mon data avail warn = 1
            mon data avail crit = 1
            mon warn on insecure global id reclaim = false
            mon warn on insecure global id reclaim allowed = false
            %4$s
            [osd]
            osd class dir = %5$s
            bluestore block size = 4294967296
            osd memory target = 1073741824
            """.formatted(directory, fsid, addresses, options, classDirectory()));
        String keyring = directory.resolve("keyring").toString();
        String monmap = directory.resolve("monmap").toString();
        tool("ceph-authtool --create-keyring " + keyring + " --gen-key -n mon. --cap mon", "allow *");
        run(
                "ceph-authtool",
                keyring,
                "--gen-key",
                "-n",
                "client.admin",
                "--cap",
                "mon",
                "allow *",
                "--cap",
                "osd",
                "allow *",
                "--cap",
                "mgr",
                "allow *");
        run(
                "ceph-authtool",
                keyring,
                "--gen-key",
                "-n",
                "mgr.x",
                "--cap",
                "mon",
                "allow profile mgr",
                "--cap",
                "osd",
                "allow *");
        for (int i = 0; i < osds; i++) {
            run(
                    "ceph-authtool",
                    keyring,
                    "--gen-key",
                    "-n",
                    "osd." + i,
                    "--cap",
                    "mon",
                    "allow profile osd",
                    "--cap",
                    "osd",
                    "allow *",
                    "--cap",
                    "mgr",
                    "allow profile osd");
        }
        run("monmaptool", "--create", "--fsid", fsid, "--addv", "a", addresses, monmap);
        Files.createDirectories(directory.resolve("mon.a"));
        run("ceph-mon", "--mkfs", "-i", "a", "--monmap", monmap, "--keyring", keyring);
        run("ceph-mon", "-i", "a");
        run("ceph", "auth", "import", "-i", keyring);
        Files.createDirectories(directory.resolve("mgr.x"));
        run("ceph-mgr", "-i", "x");
        for (int i = 0; i < osds; i++) {
            String uuid = UUID.randomUUID().toString();
            String id = Integer.toString(i);
            Files.createDirectories(directory.resolve("osd." + i));
            OurCeph.run(conf(), "osd", "new", uuid, id).ok();
            run("ceph-osd", "-i", id, "--mkfs", "--osd-uuid", uuid);
            run("ceph-osd", "-i", id);
        }
        Await.that(
                "all upstream OSDs up",
                () -> OurCeph.output(conf(), "osd stat -f json"),
                stat -> stat.contains("\"num_up_osds\":" + osds));
    }

    /** Returns the default directory of object classes as an absolute path. In Debian's 20.2.4 it is relative. */
    private Path classDirectory() {
        Shell.Result shown = shell.run("ceph-conf", "-c", "/dev/null", "--show-config-value", "osd_class_dir");
        return Path.of("/").resolve(shown.ok().out().strip());
    }

    private void tool(String words, String last) {
        String[] split = (words + " x").split(" ");
        split[split.length - 1] = last;
        run(split);
    }

    private void run(String... command) {
        String[] withConf = java.util.Arrays.copyOf(command, command.length + 2);
        withConf[command.length] = "-c";
        withConf[command.length + 1] = conf().toString();
        shell.run(command[0].contains("tool") ? command : withConf).ok();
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
