package io.spirula.tools.deploy;

import io.spirula.common.format.ShellWords;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A host on which the package's scripts run as root: through ssh, or directly if it is this one. */
record SshHost(String address) {
    private static final String SCRIPTS = "/usr/libexec/spirula/";

    /** The code with which ssh ends if there is no connection. */
    private static final int UNREACHABLE = 255;

    private static final int NOT_FOUND = 127;
    private static final String SSH =
            "ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3";

    /** The time for one script. The longest one installs the package. */
    private static final Duration DEADLINE = Duration.ofMinutes(30);

    private boolean isHere() {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Runs a script, and returns its output.
     *
     * @param input the standard input, which unlike the arguments may be secret
     * @param withoutSsh what the operator can do if the host does not answer
     */
    String run(InputStream input, String withoutSsh, String script, String... arguments) {
        String line = Stream.concat(Stream.of(SCRIPTS + script), Stream.of(arguments))
                .map(ShellWords::quoted)
                .collect(Collectors.joining(" "));
        Stream<String> shell = isHere() ? Stream.of("sh", "-c") : Stream.of((SSH + " root@" + address).split(" "));
        Result result = execute(Stream.concat(shell, Stream.of(line)).toList(), input);
        return switch (result.code) {
            case 0 -> result.out;
            case UNREACHABLE ->
                throw new DeployException(
                        "root@" + address + " does not answer ssh: " + result.error + "\n" + withoutSsh);
            case NOT_FOUND -> throw new DeployException(address + " lacks this release's package: install it there");
            default -> throw new DeployException(address + ": " + result.error);
        };
    }

    /** The end of a program. Its texts have no white space at the end. */
    record Result(int code, String out, String error) {}

    /** Runs a program of this host. */
    static Result execute(List<String> command, InputStream input) {
        try {
            Process process = new ProcessBuilder(command).start();
            CompletableFuture<String> error =
                    CompletableFuture.supplyAsync(() -> read(process.getErrorStream()), Thread::startVirtualThread);
            CompletableFuture<String> out =
                    CompletableFuture.supplyAsync(() -> read(process.getInputStream()), Thread::startVirtualThread);
            try (OutputStream in = process.getOutputStream()) {
                input.transferTo(in);
            } catch (IOException e) {
                // The command ended before it read everything. Its exit code and output tell why.
            }
            if (!process.waitFor(DEADLINE)) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
                throw new DeployException(
                        "a step has not ended within " + DEADLINE.toMinutes() + " minutes: run the same command again");
            }
            return new Result(process.exitValue(), out.join(), error.join());
        } catch (IOException e) {
            return new Result(UNREACHABLE, "", "can't run " + command.getFirst() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeployException("interrupted; run the same command again to complete it");
        }
    }

    private static String read(InputStream in) {
        try {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).stripTrailing();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
