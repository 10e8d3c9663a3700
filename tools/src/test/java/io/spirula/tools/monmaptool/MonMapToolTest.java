package io.spirula.tools.monmaptool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the output with that of upstream Ceph's monmaptool. */
class MonMapToolTest {
    private static final String FSID = "2b3c9b1e-90a1-4f47-9c9e-0a35c1d6d001";

    @TempDir
    Path directory;

    private String conf = "/dev/null";

    /** Runs a command. Returns the exit code and the output as one line. */
    private String run(String... words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        List<String> all = new ArrayList<>(List.of(words));
        all.add(directory.resolve("map").toString());
        int code = MonMapTool.run(all, Map.of("CEPH_CONF", conf), Instant.EPOCH, new Random(1), out, out);
        return code + "\n" + printed.toString(StandardCharsets.UTF_8).replace(directory + "/", "");
    }

    @Test
    void aMapIsMadeChangedAndShown() {
        assertThat(run("--create", "--fsid", FSID, "--add", "a", "10.0.0.1", "--addv", "b", "[v2:10.0.0.2:3301]"))
                .isEqualTo("0\nmonmaptool: monmap file map\nmonmaptool: set fsid to " + FSID
                        + "\nmonmaptool: writing epoch 0 to map (2 monitors)\n");
        assertThat(run("--rm", "a")).isEqualTo("""
                    0
                    monmaptool: monmap file map
                    monmaptool: removing a
                    monmaptool: writing epoch 0 to map (1 monitors)
                    """);
        assertThat(run("--print"))
                .startsWith("0\nmonmaptool: monmap file map\nepoch 0\nfsid " + FSID + "\n")
                .endsWith("\n0: v2:10.0.0.2:3301/0 mon.b\n");
    }

    @Test
    void whatCannotBeDoneIsSaidAndNothingWritten() {
        assertThat(run("--print"))
                .startsWith("255\n")
                .endsWith("monmaptool: couldn't open map: (2) No such file or directory\n");
        run("--create", "--add", "a", "10.0.0.1");
        assertThat(run("--create")).startsWith("255\n").endsWith("monmaptool: map exists, --clobber to overwrite\n");
        assertThat(run("--rm", "x")).startsWith("1\n").contains("monmaptool: map does not contain x\n");
        assertThat(run("--add", "a", "10.0.0.9")).startsWith("1\n").contains("map already contains mon.a\n");
        assertThat(run("--add", "b", "1.2:x")).startsWith("255\n").contains("invalid ip:port '1.2:x'");
        assertThat(run("--fsid", "x", "--rm", "a")).startsWith("1\n").contains("fsid 'x' is not a UUID");
        assertThat(run()).startsWith("1\n").contains("no action specified\nmonmaptool -h for usage\n");
        assertThat(run("--add", "b", "")).startsWith("255\n").contains("invalid ip:port ''");
        assertThat(run("--print")).contains("10.0.0.1:3300/0").doesNotContain("mon.b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1                                | [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]
            10.0.0.1:3300                           | v2:10.0.0.1:3300/0
            10.0.0.1:6789                           | v1:10.0.0.1:6789/0
            [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0] | [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]
            v2:10.0.0.1:3300,v1:10.0.0.1:6789       | [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]
            [fd00::1]:6789                          | v1:[fd00::1]:6789/0
            """)
    void aMonitorKeepsItsAddressesOfBothProtocols(String given, String shown) {
        run("--create", "--addv", "a", given);
        assertThat(run("--print")).endsWith("\n0: " + shown + " mon.a\n");
    }

    @Test
    void aMapKeepsItsFsidUnlessAnotherIsAskedFor() throws IOException {
        run("--create", "--fsid", FSID, "--addv", "a", "v2:10.0.0.1:3300");
        byte[] before = Files.readAllBytes(directory.resolve("map"));
        String other = "11111111-2222-3333-4444-555555555555";
        conf = Files.writeString(directory.resolve("conf"), "[global]\nfsid = " + other + "\n")
                .toString();
        assertThat(run("--print")).contains("\nfsid " + FSID + "\n").doesNotContain("writing");
        assertThat(directory.resolve("map")).hasBinaryContent(before);
        assertThat(run("--add", "b", "10.0.0.2")).doesNotContain("set fsid");
        assertThat(run("--fsid", other)).contains("set fsid to " + other);
        assertThat(run("--print")).contains("\nfsid " + other + "\n");
        assertThat(run("--create", "--clobber")).contains("set fsid to " + other);
    }
}
