package io.spirula.it.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.spirula.tools.ceph.CephCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs Spirula's {@code ceph} in the test's JVM. Tests prepare and poll their clusters with it, because each start of a
 * program costs half a second of processor time.
 */
public final class OurCeph {
    private OurCeph() {}

    /** Runs a command against the cluster of a configuration file. */
    public static Shell.Result run(Path conf, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = assertTimeoutPreemptively(
                Shell.DEADLINE,
                () -> CephCommand.run(
                        words,
                        Map.of("CEPH_CONF", conf.toString()),
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8)),
                String.join(" ", words));
        return new Shell.Result(List.of(words), code, out.toString(UTF_8), err.toString(UTF_8));
    }

    /** Runs a command whose words are separated by spaces. The command must succeed. Returns its output. */
    public static String output(Path conf, String line) {
        return run(conf, line.split(" ")).ok().out();
    }
}
