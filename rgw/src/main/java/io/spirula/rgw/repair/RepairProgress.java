package io.spirula.rgw.repair;

import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.function.Consumer;

/** Passes the progress of a repair to its administrator as lines of text. */
public final class RepairProgress {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final Clock clock;
    private final Consumer<String> lines;
    private long lastNanos;
    private String unit = "";
    private long count;
    private long skippedBlobs;

    public RepairProgress(Clock clock, Consumer<String> lines) {
        this.clock = clock;
        this.lines = lines;
        lastNanos = clock.nanoTime();
    }

    /** Reports a line at once. */
    public void say(String line) {
        lastNanos = clock.nanoTime();
        lines.accept(line);
    }

    /** Returns the number of blobs that were left out because their backtraces could not be read. */
    public long skippedBlobs() {
        return skippedBlobs;
    }

    void addSkippedBlobs(long number) {
        skippedBlobs += number;
    }

    /** Counts work in a unit such as "shards read", and reports the count every few seconds. */
    public void advance(String unit, long amount) {
        count = unit.equals(this.unit) ? count + amount : amount;
        this.unit = unit;
        if (clock.nanoTime() - lastNanos >= INTERVAL_NANOS) {
            say(count + " " + unit);
        }
    }
}
