package io.spirula.tools.launch;

import static io.spirula.common.config.GlobalConf.DEBUG_AUTH;
import static io.spirula.common.config.GlobalConf.DEBUG_BLUESTORE;
import static io.spirula.common.config.GlobalConf.DEBUG_FILESTORE;
import static io.spirula.common.config.GlobalConf.DEBUG_MDS;
import static io.spirula.common.config.GlobalConf.DEBUG_MGR;
import static io.spirula.common.config.GlobalConf.DEBUG_MON;
import static io.spirula.common.config.GlobalConf.DEBUG_MONC;
import static io.spirula.common.config.GlobalConf.DEBUG_MS;
import static io.spirula.common.config.GlobalConf.DEBUG_OBJCLASS;
import static io.spirula.common.config.GlobalConf.DEBUG_OSD;
import static io.spirula.common.config.GlobalConf.DEBUG_PAXOS;
import static io.spirula.common.config.GlobalConf.DEBUG_RGW;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.Config;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Configures a daemon's log from its options. Levels above 1 of {@code debug_ms} and similar options log more. This
 * class is also logback's initial configurator: it logs nothing until the daemon's configuration has been read, and
 * spares logback the search for a configuration file.
 */
public final class DaemonLogging extends ContextAwareBase implements Configurator {
    private static final int CHATTY = 5;

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("spirula.home") == null) {
            // The process belongs to another program, which configures its log itself.
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Sets up the log. While a store is created, only errors are logged, to standard error. */
    static DaemonLogControl start(Config config, boolean mkfs) {
        LogTargets targets = mkfs ? LogTargets.ERRORS : LogTargets.of(config);
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        targets.open(root);
        root.setLevel(mkfs ? Level.ERROR : Level.INFO);
        // Kafka's client logs its whole configuration and each attempt to connect. The gateway reports the outcome.
        root.getLoggerContext().getLogger("org.apache.kafka").setLevel(Level.ERROR);
        Logger log = root.getLoggerContext().getLogger(Config.class);
        config.warnings().forEach(log::warn);
        return new LogbackLog(root.getLoggerContext(), targets);
    }

    /**
     * Sets up the log of a process with several daemons. It goes to standard error, because a file might be on a disk
     * that hangs, and each line names its daemon.
     */
    static DaemonLogControl startShared(boolean isVerbose) {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        LogTargets.SHARED.open(root);
        root.setLevel(isVerbose ? Level.INFO : Level.WARN);
        root.getLoggerContext().getLogger("io.spirula.host").setLevel(Level.INFO);
        root.getLoggerContext().getLogger("org.apache.kafka").setLevel(Level.ERROR);
        return new LogbackLog(root.getLoggerContext(), LogTargets.SHARED);
    }

    /** The log of this process, implemented by logback. */
    record LogbackLog(LoggerContext context, LogTargets targets) implements DaemonLogControl {
        private static final Map<String, String> PACKAGES = Map.ofEntries(
                Map.entry(DEBUG_MS.name(), "io.spirula.common.msgr"),
                Map.entry(DEBUG_AUTH.name(), "io.spirula.common.auth"),
                Map.entry(DEBUG_MONC.name(), "io.spirula.common.monclient"),
                Map.entry(DEBUG_MON.name(), "io.spirula.mon"),
                Map.entry(DEBUG_PAXOS.name(), "io.spirula.mon.paxos"),
                Map.entry(DEBUG_MGR.name(), "io.spirula.mgr"),
                Map.entry(DEBUG_OSD.name(), "io.spirula.osd"),
                Map.entry(DEBUG_FILESTORE.name(), "io.spirula.osd.store"),
                Map.entry(DEBUG_BLUESTORE.name(), "io.spirula.osd.store"),
                Map.entry(DEBUG_OBJCLASS.name(), "io.spirula.osd.cls"),
                Map.entry(DEBUG_MDS.name(), "io.spirula.mds"),
                Map.entry(DEBUG_RGW.name(), "io.spirula.rgw"));

        @Override
        public void reopen() {
            targets.reopen(context.getLogger(Logger.ROOT_LOGGER_NAME));
        }

        @Override
        public void level(String option, int level) {
            String name = PACKAGES.get(option);
            if (name != null) {
                context.getLogger(name)
                        .setLevel(level >= 4 * CHATTY ? Level.TRACE : level >= CHATTY ? Level.DEBUG : null);
            }
        }
    }
}
