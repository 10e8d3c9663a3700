package io.spirula.tools.rbd;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Runs Ceph's {@code rbd} for the commands that Spirula's lacks, because Spirula's may hide it on the PATH. */
final class UpstreamRbd {
    private static final byte[] ELF = {0x7f, 'E', 'L', 'F'};

    private UpstreamRbd() {}

    /** Returns the exit code, or nothing if Ceph's program is not on the PATH. */
    static OptionalInt run(List<String> args, Map<String, String> environment) {
        for (String directory : environment.getOrDefault("PATH", "").split(":", -1)) {
            Path program = Path.of(directory, "rbd");
            if (program.isAbsolute() && Files.isExecutable(program) && isNative(program)) {
                return OptionalInt.of(run(Stream.concat(Stream.of(program.toString()), args.stream())
                        .toList()));
            }
        }
        return OptionalInt.empty();
    }

    private static boolean isNative(Path program) {
        try (InputStream in = Files.newInputStream(program)) {
            return Arrays.equals(in.readNBytes(ELF.length), ELF);
        } catch (IOException e) {
            return false; // A shell would skip it, too.
        }
    }

    private static int run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).inheritIO().start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
            return process.onExit().join().exitValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
