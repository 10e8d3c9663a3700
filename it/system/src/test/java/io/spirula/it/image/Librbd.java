package io.spirula.it.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.tier.UpstreamRelease;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** A process with Ceph's librbd, which makes the calls of {@code rbd_peer.py}. */
final class Librbd implements AutoCloseable {
    private final Process process;

    Librbd(Path conf, String pool) throws IOException {
        process = UpstreamRelease.CHOSEN
                .process("/usr/bin/python3", "src/test/resources/interop/rbd_peer.py", conf.toString(), pool)
                .redirectError(ProcessBuilder.Redirect.appendTo(new File("target/librbd.log")))
                .start();
    }

    /** Returns the result of a call, which must succeed. */
    String run(Object... words) {
        String line = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
        String answer = CompletableFuture.supplyAsync(() -> exchange(line), Thread::startVirtualThread)
                .orTimeout(2, TimeUnit.MINUTES)
                .join();
        assertThat(answer).as("%.100s", line).startsWith("ok ");
        return answer.substring(3);
    }

    private String exchange(String line) {
        try {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(line)
                    .append('\n')
                    .flush();
            return Objects.requireNonNullElse(
                    process.inputReader(StandardCharsets.UTF_8).readLine(), "the process has ended");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what the call {@code checksum} answers for an image with this data. */
    static String checksum(byte[] data) {
        CRC32 sum = new CRC32();
        sum.update(data);
        return data.length + " " + sum.getValue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
