package io.spirula.common.daemon;

import io.spirula.common.env.RetryBackoff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The growing delay before the start of a daemon that keeps failing soon after it has joined the cluster. systemd
 * restarts daemons without a limit, and each return of an OSD makes its PGs peer, as each return of a monitor causes an
 * election. A start that fails earlier disturbs nobody, and does not count. systemd has a backoff of its own only since
 * version 254, and cannot tell the two kinds of failure apart.
 *
 * <p>The file has the number of runs in a row that have not ended in order, and the time at which the last one has
 * joined, until the next start has examined it. The file is written before a run, because a killed process writes
 * nothing. It belongs under /run: the daemon's own disk may be the cause of the failures.
 */
final class RestartBackoff {
    private static final Logger LOG = LoggerFactory.getLogger(RestartBackoff.class);
    private static final Pattern CONTENTS = Pattern.compile("(\\d{1,9})(?: (\\d{1,15}))?");
    private static final int UNDELAYED_FAILURES = 4;
    private static final Duration FIRST_DELAY = Duration.ofMinutes(1);

    /** The length of a run that makes all earlier failures irrelevant. */
    private static final Duration STABLE_RUN = Duration.ofHours(1);

    private final Path file;
    private final InstantSource clock;
    private int failures;

    RestartBackoff(Path file, InstantSource clock) {
        this.file = file;
        this.clock = clock;
    }

    /** Returns the time that this process must wait before it starts its daemon. Must be called first, and once. */
    Duration takeDelay(Duration longest) {
        Matcher stored = CONTENTS.matcher(read());
        if (!stored.matches()) {
            return Duration.ZERO;
        }
        failures = Integer.parseInt(stored.group(1));
        if (stored.group(2) == null) {
            return Duration.ZERO; // An earlier process has waited, and could not join then.
        }
        Instant joined = Instant.ofEpochSecond(Long.parseLong(stored.group(2)));
        if (clock.instant().isAfter(joined.plus(STABLE_RUN))) {
            failures = 1;
        }
        write(Integer.toString(failures));
        if (failures <= UNDELAYED_FAILURES) {
            return Duration.ZERO;
        }
        Duration delay = RetryBackoff.doubling(FIRST_DELAY, longest).delay(failures - UNDELAYED_FAILURES - 1);
        LOG.error(
                "the daemon has failed {} times in a row, and waits {} min; 'systemctl restart' starts it now",
                failures,
                delay.toMinutes());
        return delay;
    }

    /** Counts this run as failed until {@link #reset} is called, because the daemon is about to join the cluster. */
    void joining() {
        write((failures + 1) + " " + clock.instant().getEpochSecond());
    }

    /** Forgets all failures, because an operator has stopped the daemon. */
    void reset() {
        write("0");
    }

    private String read() {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            LOG.warn("cannot read the count of this daemon's failures from {}: {}", file, e.toString());
            return "";
        }
    }

    private void write(String contents) {
        try {
            Files.writeString(file, contents);
        } catch (IOException e) {
            LOG.warn("cannot count this daemon's failures in {}: {}", file, e.toString());
        }
    }
}
