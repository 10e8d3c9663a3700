package io.spirula.common.env;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The delays between the attempts of an operation that fails. It has nothing to do with the backoff messages of OSDs.
 *
 * <p>Jitter keeps clients that have failed together from retrying together. It only shortens a delay, by up to a fifth,
 * so it never prolongs a failover.
 *
 * @param first the delay before the first retry
 * @param max the longest delay; it also limits {@code first}
 * @param factor the ratio of a delay to the one before
 */
public record RetryBackoff(Duration first, Duration max, double factor) {
    private static final double JITTER = 0.2;

    public static RetryBackoff doubling(Duration first, Duration max) {
        return new RetryBackoff(first, max, 2);
    }

    public static RetryBackoff constant(Duration delay) {
        return new RetryBackoff(delay, delay, 1);
    }

    /** Returns the delay after a number of earlier retries, without jitter. */
    public Duration delay(int retries) {
        // StrictMath has the same result on all machines, which the simulator needs.
        double nanos = TimeUnit.NANOSECONDS.convert(first) * StrictMath.pow(factor, retries);
        Duration grown = Duration.ofNanos((long) nanos);
        return grown.compareTo(max) < 0 ? grown : max;
    }

    /** Returns the delay after a number of earlier retries, with jitter. */
    public Duration jittered(int retries, RandomGenerator random) {
        Duration full = delay(retries);
        return full.minusNanos((long) (full.toNanos() * JITTER * random.nextDouble()));
    }

    /** Returns the first delay, with jitter. */
    public Duration jittered(RandomGenerator random) {
        return jittered(0, random);
    }

    /** Begins the retries of one operation, whose deadline is {@code timeout} from now. */
    public Retries start(Clock clock, RandomGenerator random, Duration timeout) {
        return new Retries(clock, random, timeout);
    }

    /** The counter and the deadline of one operation's retries. Not thread-safe. */
    public final class Retries {
        private final Clock clock;
        private final RandomGenerator random;
        private final long deadlineNanos;
        private int count;

        private Retries(Clock clock, RandomGenerator random, Duration timeout) {
            this.clock = clock;
            this.random = random;
            deadlineNanos = clock.nanoTime() + timeout.toNanos();
        }

        /** Counts a retry, and returns the delay before it, with jitter. */
        public Duration next() {
            return jittered(count++, random);
        }

        public int count() {
            return count;
        }

        public boolean isExpired() {
            return clock.nanoTime() - deadlineNanos > 0;
        }
    }
}
