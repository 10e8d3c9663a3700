package io.spirula.common.env;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Rate-limits the log lines that peers cause: their number per minute, for each source and in total, and their length.
 * The next line that is written states how many were omitted. Not thread-safe.
 */
public final class LogRateLimiter {
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int LINE_CHARS_MAX = 1000;

    private final Clock clock;
    private final int sourceLinesMax;
    private final Map<Object, Integer> linesBySource = new HashMap<>();
    private long periodStartNanos;
    private int lines;
    private long omitted;

    public LogRateLimiter(Clock clock) {
        this(clock, 20);
    }

    /**
     * Creates a rate limiter for log lines.
     *
     * @param sourceLinesMax the lines per minute of one source; all sources together may log ten times as many
     */
    public LogRateLimiter(Clock clock, int sourceLinesMax) {
        this.sourceLinesMax = sourceLinesMax;
        this.clock = clock;
    }

    /**
     * Passes a line to {@code log}, shortened and without control characters, unless the rate limit is exceeded.
     *
     * @param source identifies the peer by something that it cannot choose, such as the name of its key
     */
    public void log(Object source, Consumer<String> log, Supplier<String> line) {
        long now = clock.nanoTime();
        if (lines == 0 || now - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = now;
            lines = 0;
            linesBySource.clear();
        }
        if (lines == 10 * sourceLinesMax || linesBySource.getOrDefault(source, 0) == sourceLinesMax) {
            omitted++;
            return;
        }
        lines++;
        linesBySource.merge(source, 1, Integer::sum);
        log.accept(printable(line.get()) + (omitted == 0 ? "" : " (" + omitted + " earlier lines were omitted)"));
        omitted = 0;
    }

    /** Makes a peer's text safe to log on one line: truncates it, and replaces control characters with {@code ?}. */
    public static String printable(String text) {
        StringBuilder line = new StringBuilder();
        text.chars().limit(LINE_CHARS_MAX).forEach(c -> line.append(Character.isISOControl(c) ? '?' : (char) c));
        return text.length() > LINE_CHARS_MAX ? line + "..." : line.toString();
    }
}
