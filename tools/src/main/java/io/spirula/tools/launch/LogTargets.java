package io.spirula.tools.launch;

import static io.spirula.common.config.GlobalConf.ERR_TO_STDERR;
import static io.spirula.common.config.GlobalConf.LOG_FILE;
import static io.spirula.common.config.GlobalConf.LOG_STDERR_PREFIX;
import static io.spirula.common.config.GlobalConf.LOG_TO_FILE;
import static io.spirula.common.config.GlobalConf.LOG_TO_STDERR;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.spirula.common.config.Config;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.host.daemon.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The destinations of a daemon's log.
 *
 * @param file the path of the log file, or null for none
 * @param stderr the lowest level that is written to standard error
 * @param prefix the prefix of lines on standard error
 * @param namesDaemon whether each line has the name of its daemon
 */
record LogTargets(@Nullable String file, Level stderr, String prefix, boolean namesDaemon) {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXX} %-5level %logger{0}: %msg%n%ex{20}";

    /** The destinations for programs that log only errors, to standard error. */
    static final LogTargets ERRORS = new LogTargets(null, Level.ERROR, "", false);

    /** The destinations for a process with several daemons. */
    static final LogTargets SHARED = new LogTargets(null, Level.TRACE, "", true);

    /**
     * Returns the targets according to {@code log_file}, {@code log_to_file}, {@code log_to_stderr},
     * {@code err_to_stderr} and {@code log_stderr_prefix}. If there is no log file or its directory does not exist, the
     * daemon logs to standard error.
     */
    static LogTargets of(Config config) {
        String file = config.get(LOG_FILE);
        boolean hasFile = !file.isBlank()
                && Files.isDirectory(Path.of(file).toAbsolutePath().resolveSibling("."));
        boolean toFile = config.get(LOG_TO_FILE);
        Level stderr = config.ifSet(LOG_TO_STDERR).orElse(toFile && !hasFile)
                ? Level.TRACE
                : config.ifSet(ERR_TO_STDERR).orElse(!toFile) ? Level.ERROR : Level.OFF;
        return new LogTargets(hasFile && toFile ? file : null, stderr, config.get(LOG_STDERR_PREFIX), false);
    }

    /** Opens the destinations of the log, which replace the current ones. */
    void open(Logger root) {
        root.detachAndStopAllAppenders();
        if (file != null) {
            FileAppender<ILoggingEvent> toFile = new FileAppender<>();
            toFile.setFile(file);
            start(root, toFile, PATTERN);
        }
        if (stderr != Level.OFF) {
            ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
            console.setTarget("System.err");
            console.addFilter(new ConsoleFilter());
            start(root, console, prefix.replaceAll("[\\\\%()]", "\\\\$0") + PATTERN);
        }
    }

    /**
     * Reopens the log file, which may have been renamed. Closes the old file after opening the new one, so that no line
     * is lost.
     */
    void reopen(Logger root) {
        root.iteratorForAppenders().forEachRemaining(appender -> {
            if (file != null && appender instanceof FileAppender<ILoggingEvent> toFile) {
                try {
                    toFile.openFile(file);
                } catch (IOException e) {
                    root.warn("cannot open the log {} again, the old file goes on: {}", file, e.toString());
                }
            }
        });
    }

    private void start(Logger root, OutputStreamAppender<ILoggingEvent> appender, String pattern) {
        LoggerContext context = root.getLoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("daemon", DaemonName::new);
        layout.setPattern(namesDaemon ? pattern.replace("%logger", "%daemon %logger") : pattern);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        root.addAppender(appender);
    }

    /**
     * The filter for log entries on standard error. Drops entries below the configured level. Also drops the entry for
     * a fatal error, which would appear twice because the daemon prints that error itself.
     */
    private final class ConsoleFilter extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            boolean isShown = event.getLevel().isGreaterOrEqual(stderr)
                    && !event.getLoggerName().equals(DaemonMainRunner.class.getName());
            return isShown ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
    }

    private static final class DaemonName extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return Supervisor.currentDaemon(); // The appenders run on the thread that logs.
        }
    }
}
