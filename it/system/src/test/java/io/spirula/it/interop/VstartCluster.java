package io.spirula.it.interop;

import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.testing.rados.FreePorts;
import io.spirula.tools.vstart.Vstart;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a Spirula cluster with separate processes, created by the distribution's vstart. Closing it deletes the cluster.
 */
public final class VstartCluster implements AutoCloseable {
    public static final Path BIN =
            Path.of("../../tools/target/spirula/bin").toAbsolutePath().normalize();

    private static final int MOST_MONITORS = 5;
    private static final int DAEMON_PORTS = 64;

    private final Path directory;
    private final Shell shell;
    private final String daemonOptions;
    /** If another cluster took the port of a killed OSD, no refused connection would show that the OSD has ended. */
    private final int firstDaemonPort = FreePorts.row(DAEMON_PORTS);

    private VstartCluster(Path directory, String daemonOptions) {
        this.daemonOptions = daemonOptions;
        this.directory = directory;
        this.shell =
                new Shell(Map.of("CEPH_CONF", directory.resolve("ceph.conf").toString()));
    }

    public static VstartCluster start(String... options) throws IOException {
        return startWith("", options);
    }

    /** Starts a cluster whose daemons get further options, as in CEPH_ARGS. */
    public static VstartCluster startWith(String daemonOptions, String... options) throws IOException {
        if (!Files.isExecutable(BIN.resolve("vstart"))) {
            throw new AssertionError("no distribution at " + BIN + ": build it with mvn -DskipTests package");
        }
        VstartCluster cluster =
                new VstartCluster(Files.createTempDirectory("spirula-it").resolve("cluster"), daemonOptions);
        try {
            List<String> words = new ArrayList<>(List.of("start"));
            words.addAll(List.of(options));
            if (!words.contains("--port")) {
                words.addAll(List.of("--port", Integer.toString(FreePorts.row(MOST_MONITORS))));
            }
            cluster.vstart(words.toArray(String[]::new));
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * Runs {@code vstart WORDS --dir D}, which must succeed. The OSDs treat their disk as a solid-state disk, whatever
     * this host has, so that their device class is the same everywhere.
     */
    public Shell.Result vstart(String... words) {
        List<String> command = new ArrayList<>(List.of(BIN.resolve("vstart").toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--dir", directory.toString()));

        String options = "--osd_class=ssd --ms_bind_port_min=%d --ms_bind_port_max=%d"
                .formatted(firstDaemonPort, firstDaemonPort + DAEMON_PORTS - 1);
        Map<String, String> environment = Map.of("CEPH_ARGS", (options + " " + daemonOptions).strip());
        return (Files.exists(conf()) ? inThisJvm(command, environment) : new Shell(environment).run(command)).ok();
    }

    /** Runs a command line of vstart that creates no store, without the cost of another JVM. */
    private static Shell.Result inThisJvm(List<String> command, Map<String, String> environment) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(said, true, StandardCharsets.UTF_8);
        String[] arguments = command.stream().skip(1).toArray(String[]::new);
        int code = Vstart.run(arguments, environment, BIN.resolve("..").normalize(), output, output);
        return new Shell.Result(command, code, said.toString(StandardCharsets.UTF_8), "");
    }

    public Path directory() {
        return directory;
    }

    public Path conf() {
        return directory.resolve("ceph.conf");
    }

    /** Returns a shell whose programs use this cluster through CEPH_CONF. */
    public Shell shell() {
        return shell;
    }

    /** Runs a command of {@link OurCeph}, which must succeed, and returns its output. */
    public String ceph(String line) {
        return OurCeph.output(conf(), line);
    }

    /** Kills daemons, like a power failure. */
    public void kill(String... daemons) throws IOException {
        for (String daemon : daemons) {
            DaemonProcess.of(directory, daemon).kill();
        }
    }

    /** Sends a signal such as STOP or CONT to a daemon. */
    void signal(String daemon, String signal) throws IOException {
        shell.run("sh", "-c", "kill -" + signal + " " + pid(daemon)).ok();
    }

    public String pid(String daemon) throws IOException {
        return Long.toString(DaemonProcess.of(directory, daemon).pid());
    }

    @Override
    public void close() {
        if (Files.exists(directory.resolve("ceph.conf"))) {
            inThisJvm(List.of("vstart", "destroy", "--dir", directory.toString()), Map.of());
        }
        try {
            if (!Files.exists(directory.resolve("ceph.conf"))) {
                DirectoryTreeDeleter.delete(directory);
                Files.delete(directory.getParent());
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
