package io.spirula.tools.deploy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A host that is reached by ssh, or this host. Scripts are sent to the shell's standard input, so that keys in them do
 * not appear in the list of processes.
 */
record SshHost(List<String> prefix) implements Host {
    private static final String SSH =
            "ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3";

    /** The time for one script. The longest ones create a file system or install the package. */
    private static final Duration DEADLINE = Duration.ofMinutes(30);

    /** The commands in /usr/bin may be those of Ceph's package ceph-common. */
    private static final String OWN_COMMANDS_FIRST = "PATH=/usr/lib/spirula/bin:$PATH\n";

    /** Returns the host on which this program runs. */
    static Host local() {
        return new SshHost(List.of());
    }

    /**
     * Returns the host at an address. If the address belongs to the local host, scripts run directly instead of through
     * ssh.
     */
    static Host at(String address) {
        if (isHere(address)) {
            return local();
        }
        List<String> prefix = new ArrayList<>(List.of(SSH.split(" ")));
        prefix.add("root@" + address);
        return new SshHost(prefix);
    }

    private static boolean isHere(String address) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public ScriptResult run(String script) {
        // The shell reads all of { ... } before it runs it. So no command reads the rest of the script from the
        // standard input, and nothing runs if the connection breaks in the middle.
        byte[] group = ("{\n" + OWN_COMMANDS_FIRST + script + "\n}\n").getBytes(StandardCharsets.UTF_8);
        return run(List.of("sh", "-s"), in -> in.write(group));
    }

    @Override
    public ScriptResult copy(Path file, String target) {
        return run(List.of("dd", "status=none", "of=" + target), in -> Files.copy(file, in));
    }

    private interface StdinWriter {
        void write(OutputStream in) throws IOException;
    }

    private ScriptResult run(List<String> words, StdinWriter input) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(words);
        try {
            Process process = new ProcessBuilder(command).start();
            CompletableFuture<String> error = CompletableFuture.supplyAsync(() -> read(process.getErrorStream()));
            CompletableFuture<String> out = CompletableFuture.supplyAsync(() -> read(process.getInputStream()));
            try (OutputStream in = process.getOutputStream()) {
                input.write(in);
            } catch (IOException e) {
                // The command ended before it read everything. Its exit code and output tell why.
            }
            if (!process.waitFor(DEADLINE)) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
                throw new DeployException("a step has not ended within " + DEADLINE.toMinutes()
                        + " minutes: look for a hanging disk on its host, and run the same command again");
            }
            return new ScriptResult(process.exitValue(), out.join(), error.join());
        } catch (IOException e) {
            throw new DeployException("can't run " + command.getFirst() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeployException("interrupted; run the same command again to complete it");
        }
    }

    private static String read(java.io.InputStream in) {
        try {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).stripTrailing();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
