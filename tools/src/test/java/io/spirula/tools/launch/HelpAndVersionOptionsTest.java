package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.EntityType;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HelpAndVersionOptionsTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int ask(EntityType type, String... words) {
        out.reset();
        err.reset();
        return new HelpAndVersionOptions(
                        type,
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8))
                .answer(List.of(words), Map.of("CEPH_CONF", "/dev/null"));
    }

    @Test
    void aCommandLineWithoutAQuestionStartsTheDaemon() {
        assertThat(ask(EntityType.OSD, "-i", "0", "-f")).isNegative();
        assertThat(ask(EntityType.OSD, "-i", "0", "--", "-v")).isNegative();
        assertThat(out.size() + err.size()).isZero();
    }

    @Test
    void versionAndHelpNeedNoConfiguration() {
        for (String word : List.of("-v", "--version")) {
            assertThat(ask(EntityType.MON, "-c", "/nowhere", word)).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8))
                    .matches("ceph version 16\\.2\\.15 .*pacific \\(stable\\)\n");
        }
        for (String word : List.of("-h", "--help")) {
            assertThat(ask(EntityType.OSD, word)).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("usage: ceph-osd -i ID");
        }
    }

    @Test
    void anOptionsValueIsShownAsTheDaemonWouldHaveIt() {
        assertThat(ask(EntityType.OSD, "-i", "3", "--show-config-value", "osd_data"))
                .isZero();
        assertThat(out).hasToString("/var/lib/ceph/osd/ceph-3\n");
        assertThat(ask(EntityType.OSD, "--cluster", "x", "-i", "3", "--show_config_value=osd_data"))
                .isZero();
        assertThat(out).hasToString("/var/lib/ceph/osd/x-3\n");
        assertThat(ask(EntityType.MON, "--show-config-value=nonsense")).isEqualTo(1);
        assertThat(err).hasToString("failed to get config option 'nonsense': option not found\n");
        assertThat(ask(EntityType.MON, "-i", "a", "--show-config")).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("name = mon.a\ncluster = ceph\n");
    }
}
