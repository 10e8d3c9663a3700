package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import io.spirula.rgw.backtrace.BlobOwner;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Generates unique names, key pairs and the sort keys of object versions from the gateway's time and randomness. */
public record IdGenerator(Clock clock, RandomGenerator random) {
    /** Returns 32 random hexadecimal digits. */
    public String unique() {
        return hex(random.nextLong()) + hex(random.nextLong());
    }

    /** Returns a new, active S3 key pair with a random access key of 20 characters and a secret key of 40. */
    public User.AccessKey newAccessKey() {
        String access = unique().substring(0, 20).toUpperCase(Locale.ROOT);
        return new User.AccessKey(access, (unique() + unique()).substring(0, 40), "", true);
    }

    /** Returns the id of a new blob of a bucket. */
    public String blob(String bucketId) {
        return BlobOwner.idPrefix(bucketId) + unique();
    }

    /**
     * Returns the sort key of a new object version. Newer versions have lower keys, so the result is less than
     * {@code newest}, even if the clock was set back.
     *
     * @param newest the sort key of the object's newest version; empty if there is none
     */
    String order(String newest) {
        Instant now = now();
        long time = Long.MAX_VALUE - (now.getEpochSecond() * 1_000_000 + now.getNano() / 1000);
        if (!newest.isEmpty()) {
            time = Math.min(time, timeJustAfter(newest));
        }
        return hex(time) + hex(random.nextLong());
    }

    /** Returns the sort key of a version that is one microsecond newer than the version with sort key {@code order}. */
    String orderJustAfter(String order) {
        return hex(timeJustAfter(order)) + hex(random.nextLong());
    }

    /** Returns the sort key that is newer than {@code order} by the least possible amount. */
    static String successor(String order) {
        return "%032x".formatted(new BigInteger(order, 16).subtract(BigInteger.ONE));
    }

    private static long timeJustAfter(String order) {
        return HexFormat.fromHexDigitsToLong(order.substring(0, 16)) - 1;
    }

    /** Returns the modification time of something new. Lifecycle rules count from it, so it must not be too early. */
    Instant now() {
        return clock.latestNow();
    }

    /** Returns the time from which garbage collection counts. */
    public Instant steadyNow() {
        return clock.steadyNow();
    }

    private static String hex(long value) {
        return HexFormat.of().toHexDigits(value);
    }
}
