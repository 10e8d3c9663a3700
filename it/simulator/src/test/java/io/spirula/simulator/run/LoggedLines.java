package io.spirula.simulator.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Collects the format strings that one thread logs, at any level. They show which rare cases a run has reached. */
public final class LoggedLines extends TurboFilter {
    private final Thread thread = Thread.currentThread();
    private final Set<String> formats = new HashSet<>();

    private LoggedLines() {}

    public static Set<String> during(Runnable run) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        var lines = new LoggedLines();
        lines.start();
        context.addTurboFilter(lines);
        try {
            run.run();
        } finally {
            context.getTurboFilterList().remove(lines);
        }
        return lines.formats;
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, @Nullable String format, Object[] arguments, Throwable thrown) {
        if (format != null && Thread.currentThread() == thread) {
            formats.add(format);
        }
        return FilterReply.NEUTRAL;
    }
}
