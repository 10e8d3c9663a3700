package io.spirula.rgw.ratelimit;

/**
 * A token bucket that refills continuously, up to the limit for one minute. Bytes are charged after their transfer, so
 * the balance can become negative, by at most two minutes' worth of tokens.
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
        if (nowNs - updatedNs >= 0) { // Another reactor may have read the clock later, and come here first.
            left = Math.min((double) perMinute, left + perMinute * ((nowNs - updatedNs) / MINUTE_NS));
            updatedNs = nowNs;
        }
    }

    /** Returns the nanoseconds until {@code amount} is left; at most zero if it is left now. */
    synchronized long wait(long perMinute, double amount, long nowNs) {
        if (perMinute == 0) {
            return 0;
        }
        update(perMinute, nowNs);
        return (long) ((amount - left) / perMinute * MINUTE_NS);
    }

    synchronized void take(long perMinute, long amount, long nowNs) {
        if (perMinute > 0) {
            update(perMinute, nowNs);
            left = Math.max(left - amount, -MAX_DEBT * (double) perMinute);
        }
    }
}
