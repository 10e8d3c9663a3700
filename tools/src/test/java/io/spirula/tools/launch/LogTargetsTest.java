package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTargetsTest {
    @TempDir
    Path directory;

    private LogTargets targets(String... lines) {
        String text = "[global]\nlog file = " + directory + "/$name.log\n" + String.join("\n", lines) + "\n";
        return LogTargets.of(Config.of(EntityName.parse("osd.0"), CephConf.parse(text, "ceph.conf")));
    }

    @Test
    void aNamedFileTakesTheLogAlone() {
        assertThat(targets()).isEqualTo(new LogTargets(directory + "/osd.0.log", Level.OFF, "", false));
        assertThat(targets("err to stderr = true"))
                .isEqualTo(new LogTargets(directory + "/osd.0.log", Level.ERROR, "", false));
    }

    @Test
    void aContainersDaemonLogsToStandardErrorWithAPrefix() {
        assertThat(targets("log to file = false", "log to stderr = true", "log stderr prefix = \"debug\""))
                .isEqualTo(new LogTargets(null, Level.TRACE, "debug", false));
        assertThat(targets("log to stderr = true"))
                .isEqualTo(new LogTargets(directory + "/osd.0.log", Level.TRACE, "", false));
    }

    @Test
    void withoutAFileAllGoesToStandardErrorAndWithoutLeaveForThatErrorsOnly() {
        assertThat(targets("log file =")).isEqualTo(new LogTargets(null, Level.TRACE, "", false));
        assertThat(targets("log file = /no/such/folder/osd.log"))
                .isEqualTo(new LogTargets(null, Level.TRACE, "", false));
        assertThat(targets("log to file = false")).isEqualTo(new LogTargets(null, Level.ERROR, "", false));
    }
}
