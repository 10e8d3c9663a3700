package io.spirula.rgw.ratelimit;

import org.jspecify.annotations.Nullable;

/**
 * A limit for the requests of a user or a bucket in a minute, at each gateway. Zero stands for no limit.
 *
 * @param readRequests the number of requests with the methods GET and HEAD
 * @param writeRequests the number of all other requests
 */
public record RateLimit(boolean enabled, long readRequests, long writeRequests, long readBytes, long writeBytes) {
    /** The name of the user setting and of the bucket attribute that store a rate limit. */
    public static final String SETTING = "rate-limit";

    public static final RateLimit NONE = new RateLimit(false, 0, 0, 0, 0);

    /** Parses a stored limit. Returns one without limits for null. */
    public static RateLimit of(@Nullable String text) {
        if (text == null) {
            return NONE;
        }
        String[] words = text.split(" ");
        return new RateLimit(
                words[0].equals("on"),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]));
    }

    /** Returns the text to store. */
    public String text() {
        return (enabled ? "on " : "off ") + readRequests + " " + writeRequests + " " + readBytes + " " + writeBytes;
    }

    public RateLimit withEnabled(boolean other) {
        return new RateLimit(other, readRequests, writeRequests, readBytes, writeBytes);
    }
}
