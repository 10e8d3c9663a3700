package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Executes the commands of docs/operate/backup.md on a cluster that loses its monitors in every way that the document
 * describes. Only the directory and the ports differ.
 */
@SystemTest
@Tag(Tier.CI)
class LostMonitorsGuideTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final int FIRST_NEW_PORT = 13305;

    @TempDir
    Path temp;

    private final int ports = FreePorts.row(6);
    private Path cluster = ROOT;
    private String page = "";

    @BeforeEach
    void start() throws Exception {
        page = Files.readString(ROOT.resolve("docs/operate/backup.md"));
        cluster = temp.resolve("c");
        run("vstart start --dir /tmp/c --mons 3 --osds 3 --port " + ports);
        run("ceph osd pool create files 8; ceph osd pool application enable files rados");
        put("before");
    }

    @AfterEach
    void stop() throws Exception {
        run("vstart destroy --dir /tmp/c");
    }

    /** Returns the blocks of commands below a heading. */
    private List<String> commands(String heading) {
        String section = page.substring(page.indexOf("\n## " + heading));
        int next = section.indexOf("\n## ", 1);
        Matcher blocks = Pattern.compile("^```sh\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(next < 0 ? section : section.substring(0, next));
        return blocks.results().map((MatchResult r) -> r.group(1)).toList();
    }

    private String run(String commands) throws IOException, InterruptedException {
        String here = commands.replace("/tmp/c", cluster.toString());
        for (int i = 0; i < 3; i++) {
            here = here.replace(Integer.toString(FIRST_NEW_PORT + i), Integer.toString(ports + 3 + i));
        }
        Path said = temp.resolve("said");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euc", here)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile());
        builder.environment().put("CEPH_CONF", cluster.resolve("ceph.conf").toString());
        builder.environment().merge("PATH", ROOT.resolve("tools/target/spirula/bin") + ":", (old, bin) -> bin + old);
        Process shell = builder.start();
        try {
            assertThat(shell.waitFor(3, TimeUnit.MINUTES)).as(here).isTrue();
            String text = Files.readString(said);
            assertThat(shell.exitValue()).as(here + "\n" + text).isZero();
            return text;
        } finally {
            shell.destroyForcibly();
        }
    }

    private void put(String object) throws Exception {
        run("echo " + object + " > /tmp/c/data; rados -p files put " + object + " /tmp/c/data");
    }

    private void requireAll(String... objects) throws Exception {
        for (String object : objects) {
            assertThat(run("rados -p files get " + object + " -")).isEqualTo(object + "\n");
        }
    }

    private void lose(String... monitors) throws Exception {
        for (String monitor : monitors) {
            run("vstart stop --dir /tmp/c " + monitor + "; rm -r /tmp/c/" + monitor);
        }
    }

    @Test
    void theClusterServesAgainWithAllItsData() throws Exception {
        List<String> someLeft = commands("Some monitors are left");
        lose("mon.b", "mon.c");
        assertThat(run(someLeft.get(0))).contains("mon: 1 daemons, quorum a");
        requireAll("before");
        put("alone");
        run(someLeft.get(1));
        assertThat(run("ceph mon dump")).contains("mon.a", "mon.b", "mon.c");

        commands("The monitors have other addresses").forEach(this::runUnchecked);
        assertThat(run("ceph mon dump")).contains("127.0.0.1:" + (ports + 3) + "/0 mon.a");
        requireAll("before", "alone");
        put("moved");

        lose("mon.a", "mon.b", "mon.c");
        commands("No monitor is left").forEach(this::runUnchecked);
        requireAll("before", "alone", "moved");
        put("rebuilt");
        run(someLeft.get(1));
        requireAll("rebuilt");
        assertThat(run("ceph mon dump")).contains("mon.a", "mon.b", "mon.c");
    }

    private void runUnchecked(String commands) {
        try {
            run(commands);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
