package io.spirula.it.interop;

import io.spirula.it.tier.UpstreamRelease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs programs with a deadline. */
public final class Shell {
    /** The exit code and output of a program. */
    public record Result(List<String> command, int code, String out, String err) {
        public Result ok() {
            if (code != 0) {
                throw new AssertionError(this);
            }
            return this;
        }

        @Override
        public String toString() {
            return String.join(" ", command) + " -> " + code + "\n" + out + err;
        }
    }

    /** Ends a program that hangs. Some scripts take a minute alone, and share the processors with other tests. */
    static final Duration DEADLINE = Duration.ofMinutes(5);

    private final Map<String, String> environment;
    private final UpstreamRelease release;

    public Shell(Map<String, String> environment) {
        this(environment, UpstreamRelease.CHOSEN);
    }

    /** Creates a shell that takes Ceph's programs from a certain release. */
    public Shell(Map<String, String> environment, UpstreamRelease release) {
        this.environment = environment;
        this.release = release;
    }

    public Result run(String... command) {
        return run(List.of(command));
    }

    public Result run(List<String> command) {
        return run(command, DEADLINE);
    }

    public Result run(List<String> command, Duration deadline) {
        try {
            Path out = Files.createTempFile("out", "");
            Path err = Files.createTempFile("err", "");
            try {
                ProcessBuilder builder = new ProcessBuilder(release.command(command));
                builder.environment().putAll(environment);
                Process process = builder.redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
                process.getOutputStream().close();
                if (!process.waitFor(deadline.toSeconds(), TimeUnit.SECONDS)) {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                    throw new AssertionError(
                            String.join(" ", command) + " did not end in time\n" + text(out) + text(err));
                }
                return new Result(new ArrayList<>(command), process.exitValue(), text(out), text(err));
            } finally {
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new AssertionError(command.toString(), e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
