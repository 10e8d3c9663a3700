package io.spirula.tools.vstart;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.types.Errno;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.tools.BinaryFiles;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.PicocliProgram;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code vstart} command, which creates, starts and stops a cluster on this host. */
@Command(
        name = "vstart",
        description = {
            "Runs a cluster in one directory, with a process for each daemon.",
            "DIR/ceph.conf and DIR/keyring also serve the programs of upstream Ceph. The logs are in DIR/log."
        })
public final class Vstart {
    /** The arguments that restrict a subcommand to some daemons. */
    static final class DaemonNameArguments {
        @Parameters(paramLabel = "NAME", description = "Daemons such as mon.a or osd.0 (default: all).")
        List<String> names = List.of();
    }

    /** The argument of {@code demo}. */
    static final class DemoFileArgument {
        @Parameters(arity = "0..1", paramLabel = "FILE", description = "The file to store (default: /etc/hosts).")
        Path path = Path.of("/etc/hosts");
    }

    private final Map<String, String> environment;
    private final Path bin;
    private final PrintStream out;

    Vstart(Map<String, String> environment, Path bin, PrintStream out) {
        this.environment = environment;
        this.bin = bin;
        this.out = out;
    }

    public static void main(String[] args) {
        Path home = Path.of(System.getProperty("spirula.home", "."));
        System.exit(run(args, System.getenv(), home, System.out, System.err));
    }

    /**
     * Runs the command.
     *
     * @param home the directory of the distribution
     * @return the exit code
     */
    public static int run(String[] args, Map<String, String> environment, Path home, PrintStream out, PrintStream err) {
        Vstart vstart = new Vstart(environment, home.resolve("bin"), out);
        return PicocliProgram.run(vstart, List.of(args), out, err, (failure, _, _) -> report(failure, err));
    }

    private static int report(Exception failure, PrintStream err) throws Exception {
        err.println(
                switch (failure) {
                    case CommandFailed _, ConfigException _ -> failure.getMessage();
                    case IOException e -> "vstart: " + e.getMessage() + reason(e);
                    case InterruptedException _ -> "vstart: interrupted; the daemons that were started continue to run";
                    default -> throw failure;
                });
        return failure instanceof InterruptedException ? 130 : 1;
    }

    /**
     * Returns the reason to append to an I/O exception's message, such as {@code ": Permission denied"}. Some of Java's
     * file exceptions have only the path as their message. For all others, returns an empty string.
     */
    private static String reason(IOException e) {
        boolean isBare = e instanceof FileSystemException file && file.getReason() == null;
        int errno = isBare ? BinaryFiles.errno(e, 0) : 0;
        return errno == 0 ? "" : ": " + Errno.textOf(errno);
    }

    @Command(
            description = "Start the daemons. Create the cluster first if the directory has none.",
            footer = "vstart start --dir /tmp/c --osds 3 --rgw 7480")
    void start(@Mixin DirectoryOption directory, @Mixin NewClusterOptions options, @Mixin DaemonNameArguments daemons)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        ClusterDirectory clusterDir = directory.resolve(environment);
        try (FreePorts ports = new FreePorts()) {
            if (!clusterDir.exists()) {
                if (!daemons.names.isEmpty()) {
                    throw new CommandFailed(
                            "vstart: no cluster in " + clusterDir.root() + " yet: start the whole cluster first");
                }
                new ClusterCreator(clusterDir, options.plan(ports::reserve)).make();
            } else if (!options.isEmpty()) {
                throw new CommandFailed("vstart: " + clusterDir.root()
                        + " already contains a cluster, whose size and options cannot be changed: use only --dir");
            }
            launch(clusterDir, daemons, began);
        }
    }

    @Command(description = "Stop the daemons.", footer = "vstart stop --dir /tmp/c osd.0")
    void stop(@Mixin DirectoryOption directory, @Mixin DaemonNameArguments daemons)
            throws IOException, InterruptedException {
        DaemonProcess.stopAll(chosen(directory.existing(environment), daemons));
    }

    @Command(description = "Stop the daemons and start them again.", footer = "vstart restart --dir /tmp/c mon.a")
    void restart(@Mixin DirectoryOption directory, @Mixin DaemonNameArguments daemons)
            throws IOException, InterruptedException {
        stop(directory, daemons);
        start(directory, new NewClusterOptions(), daemons);
    }

    @Command(
            description = "Show the daemons and the cluster's health. Exit with 1 if a daemon is not running.",
            footer = "vstart status --dir /tmp/c")
    int status(@Mixin DirectoryOption directory, @Mixin DaemonNameArguments daemons) throws IOException {
        ClusterDirectory clusterDir = directory.existing(environment);
        boolean allRun = true;
        for (DaemonProcess daemon : chosen(clusterDir, daemons)) {
            String state = daemon.running().map(p -> "running, pid " + p.pid()).orElse("not running");
            allRun &= daemon.running().isPresent();
            out.println(daemon.name() + ": " + state);
        }
        out.println(new ClusterStartupWaiter(clusterDir, processes(clusterDir, clusterDir.daemons())).health());
        return allRun ? 0 : 1;
    }

    @Command(
            description = "Stop the cluster and delete its directory, except for your own files in it.",
            footer = "vstart destroy --dir /tmp/c")
    void destroy(@Mixin DirectoryOption directory) throws IOException, InterruptedException {
        ClusterDirectory clusterDir = directory.existing(environment);
        DaemonProcess.stopAll(processes(clusterDir, clusterDir.daemons()));
        clusterDir.delete();
    }

    @Command(
            description = "Start 'spirula server' on free ports, or reuse it, and store a file in it.",
            footer = "vstart demo --dir /tmp/c photo.jpg")
    void demo(@Mixin DirectoryOption directory, @Mixin DemoFileArgument file) throws IOException, InterruptedException {
        new Demo(directory.resolve(environment), bin, out).run(file.path);
    }

    private void launch(ClusterDirectory clusterDir, DaemonNameArguments daemons, long beganNanos)
            throws IOException, InterruptedException {
        boolean all = daemons.names.isEmpty();
        List<DaemonProcess> chosen = chosen(clusterDir, daemons);
        for (DaemonProcess daemon : chosen) {
            if (daemon.running().isEmpty()) {
                daemon.start(environment);
            }
        }
        List<String> complaints =
                new ClusterStartupWaiter(clusterDir, processes(clusterDir, clusterDir.daemons())).await(chosen);
        String seconds = String.format(Locale.ROOT, "%.1f", (System.nanoTime() - beganNanos) / 1e9);
        out.println((all && complaints.isEmpty() ? "healthy after " : "started after ") + seconds + " s"
                + (complaints.isEmpty() ? "" : " (" + String.join(", ", complaints) + ")") + ": ceph -c "
                + quoted(clusterDir.conf().toString())
                + " -s");
        if (chosen.stream().anyMatch(d -> d.name().equals(ClusterSpec.GATEWAY))) {
            ClusterDirectory.GatewayKeys keys = clusterDir.gatewayKeys();
            out.println("S3: " + clusterDir.gatewayUrl() + ", access key " + keys.accessKey() + ", secret key "
                    + SecretOutput.orCommand(keys.secretKey(), RootKey.commandToShow("-c", clusterDir.conf())));
        }
    }

    private List<DaemonProcess> chosen(ClusterDirectory clusterDir, DaemonNameArguments daemons) {
        List<String> known = clusterDir.daemons();
        for (String name : daemons.names) {
            if (!known.contains(name)) {
                throw new CommandFailed("vstart: no daemon " + name + " here; there are " + String.join(" ", known));
            }
        }
        return processes(clusterDir, daemons.names.isEmpty() ? known : daemons.names);
    }

    private List<DaemonProcess> processes(ClusterDirectory clusterDir, List<String> names) {
        return names.stream().map(n -> new DaemonProcess(clusterDir, n, bin)).toList();
    }
}
