package io.spirula.tools.vstart;

import static io.spirula.tools.vstart.Vstart.shellWord;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.tools.launch.MonCommand;
import io.spirula.tools.monmaptool.MonMapTool;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The daemons of a {@link Demo}: one monitor, three OSDs and an S3 gateway, on free ports.
 *
 * <p>A shutdown hook stops the daemons that this object has started. The shutdown hook first waits until {@link #start}
 * has finished, so that a signal cannot leave a half-created cluster or a stray daemon behind.
 */
final class DemoCluster implements AutoCloseable {
    private static final int GATEWAY_PORT = 7480;
    private static final int OSDS = 3;
    private static final long NEW_CLUSTER_MIB = 1024;
    private static final long RUNNING_CLUSTER_MIB = 200;

    private final ClusterDirectory clusterDir;
    private final Path bin;
    private final PrintStream out;
    private final FreePorts ports = new FreePorts();
    private final List<DaemonProcess> started = new ArrayList<>();
    private OptionalInt dashboardPort = OptionalInt.empty();

    DemoCluster(ClusterDirectory clusterDir, Path bin, PrintStream out) {
        this.clusterDir = clusterDir;
        this.bin = bin;
        this.out = out;
    }

    /** Creates the cluster unless it exists, and starts the daemons that do not run. Returns all, the monitor first. */
    synchronized List<DaemonProcess> start() throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::interrupt));
        requireSpace(clusterDir.exists() ? RUNNING_CLUSTER_MIB : NEW_CLUSTER_MIB);
        if (clusterDir.exists()) {
            out.println("Reusing the cluster in " + clusterDir.root());
            prepareReuse();
        } else {
            out.println("Starting a monitor, " + OSDS + " OSDs and an S3 gateway in " + clusterDir.root());
            int gatewayPort = ports.reserveFrom(GATEWAY_PORT);
            new ClusterCreator(clusterDir, new ClusterSpec(1, OSDS, 0, "cephx", ports.reserve(1), "rocks", gatewayPort))
                    .make();
        }
        List<DaemonProcess> daemons = daemons();
        if (daemons.getFirst().running().isEmpty()) {
            dashboardPort = OptionalInt.of(ports.reserveFrom(DemoDashboard.PORT));
        }
        for (DaemonProcess daemon : daemons) {
            if (daemon.running().isEmpty()) {
                started.add(daemon);
                daemon.start(Map.of());
            }
        }
        return daemons;
    }

    private List<DaemonProcess> daemons() {
        return clusterDir.daemons().stream()
                .map(name -> new DaemonProcess(clusterDir, name, bin))
                .toList();
    }

    /**
     * Prepares an existing demo cluster for another run. Stops daemons that still run an older build, and picks new
     * ports where other programs have taken the old ones.
     */
    private void prepareReuse() throws IOException {
        List<String> names = clusterDir.daemons();
        if (clusterDir.wasMoved()) {
            throw new VstartException(
                    "vstart: " + clusterDir.conf() + " names another directory: move the cluster back there,"
                            + " or remove this copy to get a new one");
        }
        if (names.contains("mon.b") || !names.contains(ClusterSpec.GATEWAY)) {
            throw new VstartException("vstart: this cluster has no S3 gateway or several monitors: keep using it with "
                    + shellWord(bin + "/vstart") + " restart --dir "
                    + shellWord(clusterDir.root().toString())
                    + ", or delete it with 'destroy' in place of 'restart' to get a new one");
        }
        List<DaemonProcess> daemons = daemons();
        if (daemons.stream().anyMatch(DaemonProcess::runsAnOlderBuild)) {
            out.println("Restarting the daemons with the new build");
            DaemonProcess.stopAll(daemons);
        }
        if (daemons.getFirst().running().isEmpty() && !ports.reserveIfFree(clusterDir.monitorPort())) {
            DaemonProcess.stopAll(daemons); // They know only the old address.
            moveMonitor(ports.reserve(1));
        }
        if (daemons.getLast().running().isEmpty() && !ports.reserveIfFree(clusterDir.gatewayPort())) {
            clusterDir.replacePort(clusterDir.gatewayPort(), ports.reserveFrom(GATEWAY_PORT));
        }
    }

    /** Changes the address in the monitor's store and in ceph.conf, as docs/operate/monitors-lost.md describes it. */
    private void moveMonitor(int port) throws IOException {
        out.println("Port " + clusterDir.monitorPort() + " is taken: moving the monitor to port " + port);
        String map = clusterDir.root().resolve("run/monmap").toString();
        if (!(runMonitor("--extract-monmap", map)
                && editMap("--rm", "a", map)
                && editMap("--addv", "a", "[v2:127.0.0.1:" + port + "]", map)
                && runMonitor("--inject-monmap", map))) {
            throw new VstartException("vstart: cannot move the monitor: free port " + clusterDir.monitorPort());
        }
        clusterDir.replacePort(clusterDir.monitorPort(), port);
    }

    private boolean runMonitor(String option, String map) {
        return MonCommand.run(
                        List.of("-i", "a", "-c", clusterDir.conf().toString(), option, map), DaemonLogControl.NONE)
                == 0;
    }

    private static boolean editMap(String... words) {
        PrintStream quiet = new PrintStream(OutputStream.nullOutputStream());
        return MonMapTool.run(List.of(words), Map.of(), Instant.now(), new SecureRandom(), quiet, System.err) == 0;
    }

    private void requireSpace(long neededMiB) throws IOException {
        long availableMiB =
                Files.getFileStore(Files.createDirectories(clusterDir.root())).getUsableSpace() >> 20;
        if (availableMiB < neededMiB) {
            throw new VstartException("vstart: the disk of " + clusterDir.root() + " is too full (" + availableMiB
                    + " MiB available): free 2 GiB and try again");
        }
    }

    /**
     * Returns a free port for the dashboard. Returns empty if the monitor was already running: its process serves the
     * dashboard, which then keeps its port.
     */
    synchronized OptionalInt dashboardPort() {
        return dashboardPort;
    }

    /**
     * Converts a failure of the demo to an exception with a one-line message for the user.
     *
     * @throws VstartException if the disk is full, which is then the likely cause
     */
    synchronized VstartException explain(Exception failure) throws IOException {
        requireSpace(RUNNING_CLUSTER_MIB);
        String line = (failure instanceof VstartException ? failure.getMessage() : "vstart: " + failure) + "";
        String logs = started.isEmpty() ? "" : " (logs: " + clusterDir.root().resolve("log") + ")";
        return new VstartException(line.replace("\n", "; ") + logs);
    }

    /** Keeps the daemons running after this process has ended. */
    synchronized void keepRunning() {
        started.clear();
    }

    /**
     * Stops the daemons that the demo has started, as the JVM's shutdown hook. Then halts the JVM while still holding
     * this object's lock, so that the main thread cannot report the stopped daemons as a failure.
     */
    private synchronized void interrupt() {
        if (!started.isEmpty()) {
            out.println("Stopping the daemons");
            close();
            Runtime.getRuntime().halt(130);
        }
    }

    @Override
    public synchronized void close() {
        DaemonProcess.stopAll(started);
        started.clear();
        ports.close();
    }
}
