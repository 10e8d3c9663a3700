package io.spirula.osd.daemon;

import io.spirula.osd.OsdException;
import io.spirula.osd.location.LocationHook;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Runs crush_location_hook as a child process, with a timeout; at most {@link #OUTPUT_MAX} bytes of its output are
 * read.
 *
 * <p>The output goes to temporary files and not through pipes: a process that the hook leaves behind would keep a pipe
 * open, and Java closes the pipes of a process that has ended, even if they are being read.
 */
public final class CrushLocationHookProcess implements LocationHook {
    /** The maximum size of the hook's output in bytes, as in Ceph's CrushLocation::update_from_hook. */
    private static final int OUTPUT_MAX = 100 * 1024;

    private static final String TOO_MUCH = " printed more than " + OUTPUT_MAX / 1024 + " KiB";
    private static final int REASON_CHARS = 200;
    private static final long CHECK_MILLIS = 50;

    @Override
    public CompletionStage<String> run(List<String> command, Duration timeout) {
        CompletableFuture<String> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("crush_location_hook").start(() -> {
            try {
                result.complete(output(command, timeout));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            } catch (IOException e) {
                result.completeExceptionally(
                        new OsdException("crush_location_hook " + command.getFirst() + " can't be run: " + e, e));
            } catch (InterruptedException e) {
                result.completeExceptionally(new OsdException("interrupted while the crush_location_hook ran", e));
            }
        });
        return result;
    }

    private static String output(List<String> command, Duration timeout) throws IOException, InterruptedException {
        Path output = Files.createTempFile("crush_location_hook", ".out");
        try {
            Path errors = Files.createTempFile("crush_location_hook", ".err");
            try {
                return output(command, timeout, output, errors);
            } finally {
                Files.delete(errors);
            }
        } finally {
            Files.delete(output);
        }
    }

    private static String output(List<String> command, Duration timeout, Path output, Path errors)
            throws IOException, InterruptedException {
        String hook = "crush_location_hook " + command.getFirst();
        Process process = new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        long start = System.nanoTime();
        while (!process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
            boolean late = System.nanoTime() - start > timeout.toNanos();
            if (late || Files.size(output) > OUTPUT_MAX || Files.size(errors) > OUTPUT_MAX) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new OsdException(
                        late
                                ? hook + " did not end within " + timeout.toSeconds()
                                        + " s (crush_location_hook_timeout)"
                                : hook + TOO_MUCH);
            }
        }
        if (process.exitValue() != 0) {
            String reason = start(errors).strip().lines().findFirst().orElse("");
            throw new OsdException(hook + " failed with exit status " + process.exitValue()
                    + (reason.isEmpty() ? "" : ": " + reason.substring(0, Math.min(REASON_CHARS, reason.length()))));
        }
        if (Files.size(output) > OUTPUT_MAX) {
            throw new OsdException(hook + TOO_MUCH);
        }
        return start(output).stripTrailing();
    }

    private static String start(Path file) throws IOException {
        try (InputStream stream = Files.newInputStream(file)) {
            return new String(stream.readNBytes(OUTPUT_MAX), StandardCharsets.UTF_8);
        }
    }
}
