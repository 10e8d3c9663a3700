package io.spirula.rgw.storage;

import org.jspecify.annotations.Nullable;

/**
 * A limit for what a user's buckets or one bucket may hold.
 *
 * @param maxSize in bytes; negative for no limit
 * @param maxObjects the number of objects, versions, delete markers and unfinished uploads; negative for no limit
 */
public record Quota(boolean enabled, long maxSize, long maxObjects) {
    /** The name of the user setting that holds the quota for all of the user's buckets together. */
    public static final String OF_USER = "user-quota";
    /**
     * The name under which bucket quotas are stored. In a user's settings, it holds the default quota for each of the
     * user's buckets. In a bucket's configuration, it holds the quota that overrides this default.
     */
    public static final String OF_BUCKET = "bucket-quota";

    public static final Quota NONE = new Quota(false, -1, -1);

    /** The sizes of objects are rounded up to a multiple of this number, as Ceph's gateway does. */
    private static final long UNIT = 4096;

    /** Parses a stored quota. Returns one without limits for null. */
    public static Quota of(@Nullable String text) {
        if (text == null) {
            return NONE;
        }
        String[] words = text.split(" ");
        return new Quota(words[0].equals("on"), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    /** Returns the stored form of this quota, which {@link #of} parses. */
    public String text() {
        return (enabled ? "on " : "off ") + maxSize + " " + maxObjects;
    }

    public Quota withEnabled(boolean other) {
        return new Quota(other, maxSize, maxObjects);
    }

    boolean admits(UsageAmount total) {
        return (maxSize < 0 || total.bytes <= maxSize) && (maxObjects < 0 || total.objects <= maxObjects);
    }

    /** Returns an object size as quotas count it: rounded up to a multiple of 4 KiB. */
    static long rounded(long size) {
        return (size + UNIT - 1) / UNIT * UNIT;
    }

    /** A number of objects and the sum of their rounded sizes. */
    record UsageAmount(long objects, long bytes) {
        static final UsageAmount ZERO = new UsageAmount(0, 0);

        UsageAmount plus(UsageAmount other) {
            return new UsageAmount(objects + other.objects, bytes + other.bytes);
        }

        UsageAmount minus(UsageAmount other) {
            return new UsageAmount(objects - other.objects, bytes - other.bytes);
        }
    }
}
