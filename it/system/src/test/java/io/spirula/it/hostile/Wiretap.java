package io.spirula.it.hostile;

import io.spirula.it.interop.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Records the packets of some TCP ports on the loopback device. */
record Wiretap(Process tcpdump, Path file) implements AutoCloseable {
    static Wiretap start(Set<String> ports, Path directory) throws IOException {
        Path file = directory.resolve("packets");
        Path messages = directory.resolve("tcpdump.log");
        String filter = "tcp port " + String.join(" or ", ports);
        Process tcpdump = new ProcessBuilder(
                        "tcpdump", "-i", "lo", "-Z", "root", "-B", "65536", "-U", "-w", "-", filter)
                .redirectOutput(file.toFile())
                .redirectError(messages.toFile())
                .start();
        Await.that("tcpdump listens", () -> read(messages), text -> text.contains("listening on"));
        return new Wiretap(tcpdump, file);
    }

    /** Waits for a packet with a text, and returns all packets so far, with a character for each byte. */
    String packetsUntil(String text) {
        Await.that("a packet with " + text, () -> read(file).contains(text) ? text : "none", text::equals);
        return read(file);
    }

    static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        tcpdump.destroyForcibly();
    }
}
