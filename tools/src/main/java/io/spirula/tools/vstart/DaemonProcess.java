package io.spirula.tools.vstart;

import static io.spirula.common.config.GlobalConf.KEYRING;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.env.ClasspathResources;
import io.spirula.common.types.EntityName;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/**
 * The process of one daemon. It is identified by its pid file and by its command line, which contains the cluster's
 * directory.
 */
record DaemonProcess(ClusterDirectory clusterDir, String name, Path bin) {
    /**
     * The shell script that starts a daemon in a new session. The daemon's process writes its id to the pid file
     * {@code $0} and then prints a line to confirm the start. If the script is killed first, printing fails and the
     * daemon does not start. The daemon is not a child of this JVM, because a JVM with children takes 300 ms longer to
     * exit.
     */
    private static final String DETACH = ClasspathResources.text(DaemonProcess.class, "detach.sh");

    /** While the build trains the AOT caches, a daemon writes its cache before it ends. */
    private static final Duration STOP_TIMEOUT =
            Duration.ofSeconds(System.getenv("SPIRULA_AOT_OUTPUT") == null ? 15 : 300);

    private static final int REASON_LINES = 5;
    private static final int MAX_ATTEMPTS = 20;
    private static final long RETRY_DELAY_NANOS = 5_000_000;
    private static final long PF_KTHREAD = 0x0020_0000;

    /** Returns the running process, if the process with the id in the pid file is still this daemon. */
    Optional<ProcessHandle> running() {
        try {
            long pid = Long.parseLong(Files.readString(clusterDir.pidFile(name)).strip());
            String commandLine = commandLine(pid);
            boolean ours = isIncomplete(commandLine)
                    ? canRunAProgram(pid) // The process is still executing another program, so it may be this daemon.
                    : commandLine.contains(clusterDir.conf().toString()) && commandLine.contains(" " + id() + " ");
            return ours ? ProcessHandle.of(pid) : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the command line of a process. It is incomplete for a moment while the process starts another program,
     * and empty after the process has ended.
     */
    private static String commandLine(long pid) throws IOException {
        String line = "";
        for (int attempt = 0; isIncomplete(line) && attempt < MAX_ATTEMPTS; attempt++) {
            if (attempt > 0) {
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
            byte[] words = Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline"));
            line = new String(words, StandardCharsets.UTF_8).replace('\0', ' ');
        }
        return line;
    }

    /**
     * Returns whether a process's command line is still incomplete. During exec, Linux shows nothing or only the first
     * character.
     */
    private static boolean isIncomplete(String commandLine) {
        return commandLine.length() <= 1;
    }

    /** Returns false for a zombie and for a kernel thread, whose command lines stay empty. See proc_pid_stat(5). */
    private static boolean canRunAProgram(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        String state = fields[0];
        long flags = Long.parseLong(fields[6]);
        return !state.equals("Z") && (flags & PF_KTHREAD) == 0;
    }

    /**
     * Starts the daemon in a separate session, so that it continues after this command ends and the terminal is closed.
     *
     * @param environment the command's environment, whose CEPH_ARGS the daemon gets
     */
    void start(Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("sh", "-c", DETACH, clusterDir.pidFile(name).toString()));
        command.add(bin.resolve(program()).toString());
        command.addAll(arguments());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().compute("CEPH_ARGS", environment::getOrDefault);
        builder.environment()
                .put(DeploymentMetadata.VSTART_DIR_VARIABLE, clusterDir.root().toString());
        builder.redirectError(ProcessBuilder.Redirect.to(clusterDir.output(name).toFile()))
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")));
        if (name.equals(ClusterSpec.GATEWAY)) { // All users of the host can read a command line.
            ClusterDirectory.GatewayKeys keys = clusterDir.gatewayKeys();
            String words = "--access-key " + keys.accessKey() + " --secret-key " + keys.secretKey();
            builder.environment().merge("CEPH_ARGS", words, (given, own) -> own + " " + given);
        }
        if (isServer()) {
            builder.environment()
                    .keySet()
                    .removeIf(variable -> variable.matches("(RGW_\\w+_KEY|SPIRULA_JOIN_TOKEN)(_FILE)?"));
            builder.environment().put("RGW_ACCESS_KEY", clusterDir.gatewayKeys().accessKey());
            builder.environment().put("RGW_SECRET_KEY", clusterDir.gatewayKeys().secretKey());
        }
        Process process = builder.start();
        try (BufferedReader output = process.inputReader()) {
            if (output.readLine() == null) {
                throw new CommandFailed("vstart: cannot start " + name + ": " + lastLogLines());
            }
        }
    }

    /**
     * Returns the daemon's command-line arguments. If the daemon's data directory has a keyring, it is passed with
     * {@code -k}, because the cluster's keyring then lacks the daemon's key. That is skipped if ceph.conf names a
     * special keyring for the daemon.
     */
    List<String> arguments() {
        if (isServer()) {
            return clusterDir.serverArguments();
        }
        List<String> arguments =
                new ArrayList<>(List.of("-i", id(), "-c", clusterDir.conf().toString(), "-f"));
        Path own = clusterDir.data(name).resolve("keyring");
        Config config = Config.of(EntityName.parse(name), CephConf.load(clusterDir.conf()));
        List<String> ofCluster = List.of(
                clusterDir.keyring().toString(), clusterDir.daemonsKeyring().toString());
        if (Files.exists(own) && ofCluster.contains(config.get(KEYRING))) {
            arguments.addAll(List.of("-k", own.toString()));
        }
        return arguments;
    }

    /** Returns whether the daemon has opened its store and its ports. It opens its admin socket after these. */
    boolean hasStarted() {
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(clusterDir.adminSocket(name)))
                    .close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the daemon runs, and was started before the distribution was built. */
    boolean runsAnOlderBuild() {
        return running().isPresent()
                && clusterDir.pidFile(name).toFile().lastModified()
                        < bin.resolve(program()).toFile().lastModified();
    }

    /**
     * Stops daemons in dependency order. The gateway stops first, because it needs the OSDs. The monitors stop last,
     * because the other daemons report their shutdown to them.
     */
    static void stopAll(List<DaemonProcess> daemons) {
        daemons.stream().filter(d -> d.program().equals("radosgw")).forEach(DaemonProcess::stop);
        try (ExecutorService stops = Executors.newVirtualThreadPerTaskExecutor()) {
            daemons.reversed().stream()
                    .filter(d -> !d.program().equals("ceph-mon"))
                    .forEach(d -> stops.execute(d::stop));
        }
        daemons.forEach(DaemonProcess::stop);
    }

    /** Stops the daemon. Kills it if it does not end in time. */
    private void stop() {
        running().ifPresent(process -> {
            process.destroy();
            if (!ToolSupport.completesWithin(process.onExit(), STOP_TIMEOUT)) {
                process.destroyForcibly();
                if (!ToolSupport.completesWithin(process.onExit(), Duration.ofSeconds(10))) {
                    throw new CommandFailed("process " + process.pid() + " does not end, not even when killed");
                }
            }
        });
    }

    /** Returns the last lines of the daemon's output or log, which usually contain the reason why it ended. */
    String lastLogLines() {
        for (Path file : List.of(clusterDir.output(name), clusterDir.log(name))) {
            try {
                List<String> lines = Files.readAllLines(file).stream()
                        .filter(l -> !l.isBlank())
                        .toList();
                if (!lines.isEmpty()) {
                    return String.join("\n", lines.subList(Math.max(0, lines.size() - REASON_LINES), lines.size()));
                }
            } catch (IOException e) {
                // The file does not exist; try the next one.
            }
        }
        return "its output and its log are empty";
    }

    boolean isServer() {
        return name.equals(ClusterSpec.SERVER);
    }

    String program() {
        if (isServer()) {
            return "spirula";
        }
        return name.equals(ClusterSpec.GATEWAY) ? "radosgw" : "ceph-" + name.substring(0, name.indexOf('.'));
    }

    String id() {
        return name.substring(name.indexOf('.') + 1);
    }
}
