package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DaemonLoggingTest {
    @ParameterizedTest
    @ValueSource(strings = {"mon", "osd", "mds", "rgw"})
    void eachDaemonHasAnOptionForDebugLines(String type) {
        LoggerContext context = new LoggerContext();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
        var log = new DaemonLogging.LogbackLog(context, LogTargets.ERRORS);
        Logger logger = context.getLogger("io.spirula." + type + ".daemon");
        log.level("debug_" + type, 5);
        assertThat(logger.isDebugEnabled()).isTrue();
        log.level("debug_" + type, 1);
        assertThat(logger.isDebugEnabled()).isFalse();
    }
}
