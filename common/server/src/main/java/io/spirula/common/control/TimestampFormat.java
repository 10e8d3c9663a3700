package io.spirula.common.control;

import io.spirula.common.format.TimeFormats;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Formats times as Ceph does. */
public final class TimestampFormat {
    private static final DateTimeFormatter ISO =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS").withZone(ZoneOffset.UTC);

    private TimestampFormat() {}

    /**
     * Formats a local time: {@code 2026-11-22T12:44:10.314166+0000}. A time that was never set is printed in seconds.
     */
    public static String iso(Instant stamp) {
        return stamp.getEpochSecond() < 60L * 60 * 24 * 365 * 10
                ? stamp.getEpochSecond() + "." + String.format("%06d", stamp.getNano() / 1000)
                : ISO.format(stamp) + "+0000";
    }

    /** Formats a time in UTC: {@code 2026-11-22T12:44:10.168587Z}. */
    public static String utc(Instant stamp) {
        return ISO.format(stamp) + "Z";
    }

    /**
     * Formats a duration in the largest unit of which there are at least two: {@code 40s}, {@code 3m}, {@code 2h}.
     * Ceph: timespan_str.
     */
    public static String span(Duration span) {
        return TimeFormats.span(span.isNegative() ? Duration.ZERO : span);
    }
}
