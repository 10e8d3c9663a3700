package io.spirula.tools.vstart;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.host.ServerOptions;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The cluster of a {@link Demo}: {@code spirula server} with four directories, on free ports.
 *
 * <p>A shutdown hook stops the daemons that this object has started. The shutdown hook first waits until {@link #start}
 * has finished, so that a signal cannot leave a half-created cluster or a stray daemon behind.
 */
final class DemoCluster implements AutoCloseable {
    private static final int PORTS = 10;
    private static final long NEW_CLUSTER_MIB = 1024;
    private static final long RUNNING_CLUSTER_MIB = 200;

    private final ClusterDirectory clusterDir;
    private final Path bin;
    private final PrintStream out;
    private final FreePorts ports = new FreePorts();
    private final List<DaemonProcess> started = new ArrayList<>();

    DemoCluster(ClusterDirectory clusterDir, Path bin, PrintStream out) {
        this.clusterDir = clusterDir;
        this.bin = bin;
        this.out = out;
    }

    /** Creates the cluster unless it exists, and starts its process unless that runs. */
    synchronized DaemonProcess start() throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::interrupt));
        requireSpace(clusterDir.exists() ? RUNNING_CLUSTER_MIB : NEW_CLUSTER_MIB);
        DaemonProcess server = new DaemonProcess(clusterDir, ClusterSpec.SERVER, bin);
        if (clusterDir.exists()) {
            out.println("Reusing the cluster in " + clusterDir.root());
            prepareReuse(server);
        } else {
            out.println("Starting 'spirula server' with four directories in " + clusterDir.root());
            clusterDir.requireUsable();
            int port = ports.reserveFrom(ServerOptions.DEFAULT_PORT, PORTS);
            clusterDir.claim();
            clusterDir.createDirectories(List.of(ClusterSpec.SERVER));
            clusterDir.writeServerConf(
                    port, new ClusterDirectory.GatewayKeys(ClusterCreator.secret(10), ClusterCreator.secret(20)));
        }
        if (server.running().isEmpty()) {
            started.add(server);
            server.start(Map.of());
        }
        return server;
    }

    /** Stops a server that still runs an older build, and picks new ports if other programs have taken the old ones. */
    private void prepareReuse(DaemonProcess server) throws IOException {
        if (clusterDir.wasMoved()) {
            throw new CommandFailed(
                    "vstart: " + clusterDir.conf() + " names another directory: move the cluster back there,"
                            + " or remove this copy to get a new one");
        }
        if (!clusterDir.daemons().contains(ClusterSpec.SERVER)) {
            throw new CommandFailed("vstart: this cluster has separate daemons: keep using it with "
                    + quoted(bin + "/vstart") + " restart --dir "
                    + quoted(clusterDir.root().toString())
                    + ", or delete it with 'destroy' in place of 'restart' to get a new one");
        }
        if (server.runsAnOlderBuild()) {
            out.println("Restarting the server with the new build");
            DaemonProcess.stopAll(List.of(server));
        }
        if (server.running().isEmpty()) {
            int port = ports.reserveFrom(clusterDir.gatewayPort(), PORTS);
            if (port != clusterDir.gatewayPort()) {
                clusterDir.writeServerConf(port, clusterDir.gatewayKeys());
            }
        }
    }

    private void requireSpace(long neededMiB) throws IOException {
        long availableMiB =
                Files.getFileStore(Files.createDirectories(clusterDir.root())).getUsableSpace() >> 20;
        if (availableMiB < neededMiB) {
            throw new CommandFailed("vstart: the disk of " + clusterDir.root() + " is too full (" + availableMiB
                    + " MiB available): free 2 GiB and try again");
        }
    }

    /**
     * Converts a failure of the demo to an exception with a one-line message for the user.
     *
     * @throws CommandFailed if the disk is full, which is then the likely cause
     */
    synchronized CommandFailed explain(Exception failure) throws IOException {
        requireSpace(RUNNING_CLUSTER_MIB);
        String line = (failure instanceof CommandFailed ? failure.getMessage() : "vstart: " + failure) + "";
        String logs = started.isEmpty() ? "" : " (logs: " + clusterDir.root().resolve("log") + ")";
        return new CommandFailed(line.replace("\n", "; ") + logs);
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
