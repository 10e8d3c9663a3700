package io.spirula.common.env;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Logs at a level that is known only at run time. SLF4J 1.7, which applications may have, lacks such a call. */
public final class Logs {
    private Logs() {}

    public static void log(Logger log, Level level, String format, @Nullable Object... arguments) {
        switch (level) {
            case ERROR -> log.error(format, arguments);
            case WARN -> log.warn(format, arguments);
            case INFO -> log.info(format, arguments);
            case DEBUG -> log.debug(format, arguments);
            case TRACE -> log.trace(format, arguments);
        }
    }
}
