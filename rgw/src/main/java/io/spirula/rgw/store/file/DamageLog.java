package io.spirula.rgw.store.file;

import io.spirula.common.env.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code damage.log} of a store, with one line for each correction and each loss. Thread-safe. */
final class DamageLog {
    private static final Logger LOG = LoggerFactory.getLogger(DamageLog.class);

    private final Path file;
    private final Clock clock;
    private final AtomicLong warnings = new AtomicLong();

    DamageLog(Path directory, Clock clock) {
        file = directory.resolve("damage.log");
        this.clock = clock;
    }

    Path file() {
        return file;
    }

    /** Writes a line to the gateway's log, and to the file if the disk accepts it. */
    void warn(String line) {
        LOG.warn("{}", printable(line));
        try {
            append(line);
        } catch (IOException e) {
            LOG.warn("cannot write to {}: {}", file, e.getMessage());
        }
        warnings.incrementAndGet(); // Whoever sees the count finds the line.
    }

    /** Writes a line to the file only. */
    synchronized void append(String line) throws IOException {
        String text = clock.now().truncatedTo(ChronoUnit.SECONDS) + " " + printable(line) + "\n";
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Returns the number of calls of {@link #warn}. */
    long warnings() {
        return warnings.get();
    }

    private static String printable(String line) {
        return line.replaceAll("\\p{Cntrl}", "?");
    }
}
