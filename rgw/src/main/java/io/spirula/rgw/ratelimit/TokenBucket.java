package io.spirula.rgw.ratelimit;

/**
 * The unused part of a limit. Grows steadily up to the limit of one minute. Bytes are counted after they were
 * transferred, so it can become negative, down to what two minutes make good.
 */
final class TokenBucket {
    private static final double MINUTE_NS = 60e9;
    private static final int MAX_DEBT = 2;

    private double left;
    private long updatedNs;

    TokenBucket(long perMinute, long nowNs) {
        left = (double) perMinute;
        updatedNs = nowNs;
    }

    private void update(long perMinute, long nowNs) {
        left = Math.min((double) perMinute, left + perMinute * ((nowNs - updatedNs) / MINUTE_NS));
        updatedNs = nowNs;
    }

    /** Returns the nanoseconds until {@code amount} is left; at most zero if it is left now. */
    long wait(long perMinute, double amount, long nowNs) {
        if (perMinute == 0) {
            return 0;
        }
        update(perMinute, nowNs);
        return (long) ((amount - left) / perMinute * MINUTE_NS);
    }

    void take(long perMinute, long amount, long nowNs) {
        if (perMinute > 0) {
            update(perMinute, nowNs);
            left = Math.max(left - amount, -MAX_DEBT * (double) perMinute);
        }
    }
}
