package io.spirula.it.interop;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a query until its result satisfies a condition or a deadline has passed. Most queries start a program, so
 * growing pauses between them leave the processors to the daemons and to other tests.
 */
public final class Await {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final long FIRST_PAUSE_NANOS = 250_000_000;
    private static final long LONGEST_PAUSE_NANOS = 2_000_000_000;

    private Await() {}

    public static String that(String what, Supplier<String> question, Predicate<String> wanted) {
        return that(what, PATIENCE, question, wanted);
    }

    public static String that(String what, Duration most, Supplier<String> question, Predicate<String> wanted) {
        Instant deadline = Instant.now().plus(most);
        String said = "";
        long pauseNanos = FIRST_PAUSE_NANOS;
        while (Instant.now().isBefore(deadline)) {
            said = question.get();
            if (wanted.test(said)) {
                return said;
            }
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        }
        throw new AssertionError("not " + what + " after " + most + ":\n" + said);
    }
}
