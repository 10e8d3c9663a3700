package io.spirula.it.interop.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.it.interop.OurCeph;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.it.tier.UpstreamRelease;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests random operations on images through upstream librbd: writes, snapshots, clones, copies and diffs. */
@SystemTest
@Tag(Tier.CI)
class RbdImagesTest {
    private static final int SEEDS = 3;
    private static final int STEPS = 80;

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    @Test
    void aClientThatStandsStillLosesItsLockAndItsLateWrites(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder()
                .osds(1)
                .auth("cephx")
                .option("osd client watch timeout", "5")
                .start()) {
            String conf = cluster.writeConf(directory).toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf));
            shell.run("ceph", "osd", "pool", "create", "images", "8").ok();
            shell.run("rbd", "pool", "init", "images").ok();
            Shell.Result result = shell.run(
                            "/usr/bin/python3", "src/test/resources/interop/rbd_takeover.py", conf, "images")
                    .ok();
            assertThat(result.out().lines())
                    .containsExactly(
                            "a user that may not blocklist: EACCES",
                            "after a stop: written",
                            "the stopped client's next write: ESHUTDOWN",
                            "contents: [2]",
                            "after a kill: written",
                            "contents: [2]");
        }
    }

    private static String ceph(String conf, String... words) {
        Shell.Result result = OurCeph.run(Path.of(conf), words);
        return result.code() + ": " + (result.out() + result.err()).strip();
    }

    @Test
    void anOperatorSeesWhoHoldsAnImageAndTakesItOver(@TempDir Path directory) throws IOException, InterruptedException {
        try (InProcessCluster cluster = InProcessCluster.builder()
                .osds(1)
                .auth("cephx")
                .option("osd client watch timeout", "7")
                .start()) {
            String conf = cluster.writeConf(directory).toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf));
            shell.run("ceph", "osd", "pool", "create", "rbd", "8").ok();
            shell.run("rbd", "pool", "init", "rbd").ok();
            shell.run("rbd", "create", "--size", "4M", "fought-for").ok();
            assertThat(ceph(conf, "rbd", "who", "fought-for")).isEqualTo("0: nobody holds the lock of fought-for");
            assertThat(ceph(conf, "rbd", "who", "another")).isEqualTo("2: Error ENOENT: no image another");
            Process writer = UpstreamRelease.CHOSEN
                    .process("/usr/bin/python3", "src/test/resources/interop/rbd_takeover.py", conf, "rbd", "write")
                    .start();
            try (BufferedReader said = writer.inputReader()) {
                assertThat(said.readLine()).isEqualTo("writing");
                assertThat(ceph(conf, "rbd", "take-over", "fought-for")).startsWith("16: Error EBUSY");
                assertThat(ceph(conf, "rbd", "who", "rbd/fought-for"))
                        .matches("0: client\\.\\d+ at \\S+ \\(it answers\\) holds rbd/fought-for");
                new ProcessBuilder("sh", "-c", "kill -STOP " + writer.pid())
                        .start()
                        .waitFor();
                assertThat(ceph(conf, "rbd", "who", "fought-for"))
                        .contains("(it does not answer; if it is gone, its watch ends within 7 s) holds fought-for");
                assertThat(ceph(conf, "rbd", "take-over", "fought-for"))
                        .matches("0: client\\.\\d+ at \\S+ is blocked, and does not hold fought-for any more\\n"
                                + "when it has been restarted: ceph osd blocklist rm \\S+");
                assertThat(ceph(conf, "osd", "blocklist", "ls")).containsPattern(" 20[7-9]\\d-");
                new ProcessBuilder("sh", "-c", "kill -CONT " + writer.pid())
                        .start()
                        .waitFor();
                assertThat(said.readLine()).isEqualTo("ESHUTDOWN");
            } finally {
                writer.destroyForcibly();
            }
        }
    }

    @Test
    void imagesHaveExactlyWhatWasWritten(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(3).start()) {
            String conf = cluster.writeConf(directory).toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf));
            shell.run("ceph", "osd", "pool", "create", "images", "8").ok();
            shell.run("rbd", "pool", "init", "images").ok();
            for (int seed = 1; seed <= SEEDS; seed++) {
                Shell.Result result = shell.run(
                        "/usr/bin/python3",
                        "src/test/resources/interop/rbd_images.py",
                        conf,
                        "images",
                        String.valueOf(seed),
                        String.valueOf(STEPS));
                assertThat(result.ok().out()).startsWith("seed " + seed + ":");
            }
        }
    }

    @Test
    void aJournalReplaysTheWritesOfAnotherImage(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                Rados rados = cluster.connect()) {
            Shell shell =
                    new Shell(Map.of("CEPH_CONF", cluster.writeConf(directory).toString()));
            shell.run("ceph", "osd", "pool", "create", "rbd", "8").ok();
            shell.run("rbd", "pool", "init", "rbd").ok();
            for (String image : List.of("source", "copy")) {
                shell.run("rbd", "create", image, "--size", "4M", "--image-feature", "exclusive-lock,journaling")
                        .ok();
            }
            String status = shell.run("rbd", "journal", "info", "--image", "source")
                    .ok()
                    .out();
            Matcher header = Pattern.compile("header_oid: (\\S+)").matcher(status);
            assertThat(header.find()).isTrue();
            // A mirror that has not begun, so that the journal keeps all entries.
            Bytes mirror = new Encoder().string("mirror").string("").toBytes();
            rados.ioCtx("rbd").exec(Bytes.of(header.group(1)), "journal", "client_register", mirror);
            shell.run("rbd", "bench", "--io-type", "write", "--io-size", "4K", "--io-total", "256K", "source")
                    .ok();
            String entries = directory.resolve("entries").toString();
            assertThat(shell.run("rbd", "journal", "export", "--image", "source", "--path", entries)
                            .ok()
                            .out())
                    .matches("[1-9]\\d* entries processed, 0 errors\\s*");
            shell.run("rbd", "journal", "import", "--path", entries, "--dest", "copy")
                    .ok();
            shell.run("rbd", "snap", "create", "--no-progress", "copy@replayed").ok();
            for (String image : List.of("source", "copy")) {
                shell.run(
                                "rbd",
                                "export",
                                "--no-progress",
                                image,
                                directory.resolve(image).toString())
                        .ok();
            }
            assertThat(directory.resolve("copy")).hasSameBinaryContentAs(directory.resolve("source"));
            shell.run("rbd", "rm", "--no-progress", "source").ok();
        }
    }
}
