package io.spirula.librados.call;

import java.time.Duration;

/** Checks the numbers and times that applications pass. */
public final class ArgumentChecks {
    /** The longest time that the client waits. Sums of such times fit into a long of nanoseconds. */
    static final Duration LONGEST = Duration.ofDays(3650);

    private ArgumentChecks() {}

    public static void notNegative(long value, String name) {
        if (value < 0) {
            throw new IllegalArgumentException(name + " is negative: " + value);
        }
    }

    /** Returns a timeout of at most {@link #LONGEST}, and refuses a negative one. */
    public static Duration timeout(Duration given) {
        if (given.isNegative()) {
            throw new IllegalArgumentException("the timeout is negative: " + given);
        }
        return given.compareTo(LONGEST) > 0 ? LONGEST : given;
    }
}
