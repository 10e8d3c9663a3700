package io.spirula.tools.osdmaptool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the exit codes, output and files of many commands with those of upstream Ceph's osdmaptool. */
class OsdMapToolTest {
    private static final TimeZone HERE = TimeZone.getDefault();
    private static final Map<String, byte[]> GOLDEN = new TreeMap<>();
    /** The offset of the times of creation and change in a map, which differ in each run. */
    private static final int TIMES_AT = 32;

    private static final int TIMES_SIZE = 16;
    private static final int CRC_SIZE = 4;

    @TempDir
    Path directory;

    @BeforeAll
    static void load() throws IOException {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        try (InputStream resource =
                        Objects.requireNonNull(OsdMapToolTest.class.getResourceAsStream("/osdmaptool/golden.zip"));
                ZipInputStream zip = new ZipInputStream(resource)) {
            for (ZipEntry e = zip.getNextEntry(); e != null; e = zip.getNextEntry()) {
                GOLDEN.put(e.getName(), zip.readAllBytes());
            }
        }
    }

    @AfterAll
    static void hereAgain() {
        TimeZone.setDefault(HERE);
    }

    private record Result(int code, String out, String err) {}

    private Result run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = OsdMapTool.run(words, new PrintStream(out, true), new PrintStream(err, true));
        return new Result(code, relative(out), relative(err));
    }

    /** Returns the output without the path of the test's directory. */
    private String relative(ByteArrayOutputStream text) {
        return text.toString(StandardCharsets.UTF_8).replace(directory + "/", "");
    }

    private void layOut() throws IOException {
        for (Map.Entry<String, byte[]> e : GOLDEN.entrySet()) {
            if (e.getKey().startsWith("in/")) {
                Files.write(directory.resolve(e.getKey().substring(3)), e.getValue());
            }
        }
        Files.deleteIfExists(directory.resolve("new"));
        Files.deleteIfExists(directory.resolve("out"));
    }

    private String[] inDirectory(String line) {
        return Arrays.stream(line.split(" "))
                .map(word -> word.matches("(no|in|map|crush|new|out|odd|garbage).*")
                        ? directory.resolve(word).toString()
                        : word)
                .toArray(String[]::new);
    }

    @Test
    void everyCommandLineBehavesAsUpstream() throws IOException {
        String[] lines = text("cases").strip().split("\n");
        for (int i = 0; i < lines.length; i++) {
            layOut();
            Result result = run(inDirectory(lines[i]));
            assertThat(result.out).as(lines[i]).isEqualTo(text(i + ".out"));
            assertThat(result.err).as(lines[i]).isEqualTo(text(i + ".err"));
            assertThat(result.code).as(lines[i]).isEqualTo(Integer.parseInt(text(i + ".rc")));
            for (String file : new String[] {"new", "out", "map"}) {
                byte[] expected = GOLDEN.get(i + ".file." + file);
                if (expected != null) {
                    assertThat(Files.readAllBytes(directory.resolve(file)))
                            .as("%s: %s", lines[i], file)
                            .isEqualTo(lines[i].contains("--create") ? withTimesOf(file, expected) : expected);
                }
            }
        }
    }

    private static String text(String name) {
        return new String(Objects.requireNonNull(GOLDEN.get(name), name), StandardCharsets.UTF_8);
    }

    private byte[] withTimesOf(String file, byte[] map) throws IOException {
        byte[] ours = Files.readAllBytes(directory.resolve(file));
        byte[] adjusted = map.clone();
        System.arraycopy(ours, TIMES_AT, adjusted, TIMES_AT, TIMES_SIZE);
        System.arraycopy(ours, ours.length - CRC_SIZE, adjusted, adjusted.length - CRC_SIZE, CRC_SIZE);
        return adjusted;
    }

    @Test
    void anIncrementalIsApplied() throws IOException {
        layOut();
        Result result = run(inDirectory("map49 --apply-incremental inc50 -o out"));
        assertThat(result)
                .isEqualTo(new Result(0, "osdmaptool: writing epoch 50 to out\n", "osdmaptool: osdmap file 'map49'\n"));
        assertThat(directory.resolve("out")).hasSameBinaryContentAs(directory.resolve("map50"));
    }

    @Test
    void anIncrementalOfAnotherEpochIsRefused() throws IOException {
        layOut();
        Result result = run(inDirectory("map50 --apply-incremental inc50 -o out"));
        assertThat(result.code).isEqualTo(1);
        assertThat(result.err.toLowerCase(Locale.ROOT)).contains("epoch 50 does not follow 50");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void anIncrementalThatIsNoneIsRefused() throws IOException {
        layOut();
        Result result = run(inDirectory("map49 --apply-incremental garbage -o out"));
        assertThat(result.code).isEqualTo(1);
        assertThat(result.err).contains("error decoding incremental 'garbage'");
    }

    @Test
    void groupsArePlacedAtRandomToCompareCrushWith() throws IOException {
        layOut();
        String byCrush = run(inDirectory("map --test-map-pgs-dump --pool 5")).out;
        Result random = run(inDirectory("map --test-random --test-map-pgs-dump --pool 5"));
        assertThat(random.code).isZero();
        assertThat(random.out).isNotEqualTo(byCrush).endsWith("size 3\t32\n");
        assertThat(random.out.lines().filter(l -> l.matches("5\\.[0-9a-f]+\t\\[[0-6],[0-6],[0-6]]\t[0-6]")))
                .hasSize(32);
    }

    /** Accepts a number of bytes, and then fails like a closed pipe. */
    private static final class ClosedPipe extends OutputStream {
        final ByteArrayOutputStream taken = new ByteArrayOutputStream();

        @Override
        public void write(int b) throws IOException {
            if (taken.size() >= 10_000) {
                throw new IOException("Broken pipe");
            }
            taken.write(b);
        }
    }

    @Test
    void mappingAgainAndAgainEndsWithItsReader() throws IOException {
        layOut();
        ClosedPipe pipe = new ClosedPipe();
        OsdMapTool.run(
                inDirectory("map --test-crush"),
                new PrintStream(pipe, true),
                new PrintStream(OutputStream.nullOutputStream()));
        assertThat(pipe.taken.toString(StandardCharsets.UTF_8))
                .startsWith("pass 1\n1.0 attempt 0\n1.0 attempt 1\n")
                .contains("1.0 attempt 99\n2.0 attempt 0\n");
    }

    @Test
    void theMapsOfARangeAreRead() throws IOException {
        layOut();
        Path range = Files.createDirectory(directory.resolve("inrange"));
        Files.copy(directory.resolve("map49"), range.resolve("49"));
        Files.copy(directory.resolve("map50"), range.resolve("50"));
        assertThat(run(inDirectory("inrange --range-first 49 --range-last 50")))
                .isEqualTo(new Result(0, "inrange/49 got 6804 bytes\ninrange/50 got 6804 bytes\n", ""));
        Files.copy(directory.resolve("garbage"), range.resolve("51"));
        Result damaged = run(inDirectory("inrange --range-first 51 --range-last 51"));
        assertThat(damaged.code).isEqualTo(1);
        assertThat(damaged.err).isEqualTo("osdmaptool: error decoding osdmap 'inrange/51'\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--osd_pool_default_crush_rule=7 | a new map has rule 0 only",
                "--osd_crush_chooseleaf_type=50  | there is no such type of bucket",
            })
    void aSettingThatNoMapCanHaveIsAnErrorInOneLine(String option, String complaint) throws IOException {
        Result result = run(inDirectory("new --createsimple 3 --with-default-pool " + option));
        assertThat(result.code).isEqualTo(1);
        assertThat(result.err).contains(complaint);
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @Test
    void theHelpNamesTheOptionsThatAreRefused() {
        assertThat(run("--help").out).contains("\n The options --upmap* are not supported");
        assertThat(run("map", "--upmap", "-").err).isEqualTo("osdmaptool: --upmap is not supported\n");
    }
}
