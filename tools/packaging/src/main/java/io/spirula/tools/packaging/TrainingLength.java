package io.spirula.tools.packaging;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The length of the workloads that train the AOT caches. A brief training loads the same classes, so the programs start
 * as fast. But it makes few methods hot, so the daemons take longer to reach their full speed.
 */
final class TrainingLength {
    static final String PROPERTY = "spirula.aot.brief";
    static final boolean IS_BRIEF = Boolean.getBoolean(PROPERTY);

    private static final int BRIEF_DIVISOR = 25;

    private TrainingLength() {}

    /** Returns whether a distribution has AOT caches from a full training. */
    static boolean wasFull(Path home) {
        return Files.exists(home.resolve("lib/aot")) && !Files.exists(home.resolve("lib/aot/brief"));
    }

    /** Returns the number of repetitions of a step that a full training repeats {@code full} times. */
    static int of(int full) {
        return IS_BRIEF ? Math.ceilDiv(full, BRIEF_DIVISOR) : full;
    }
}
