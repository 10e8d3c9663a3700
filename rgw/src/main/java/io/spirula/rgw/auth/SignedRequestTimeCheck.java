package io.spirula.rgw.auth;

import io.spirula.rgw.message.S3Error;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses the timestamps of signed requests and checks the clock skew. */
public final class SignedRequestTimeCheck {
    /** The largest accepted difference between the clocks of a client and the gateway. */
    static final Duration SKEW = Duration.ofMinutes(15);

    /** The HTTP date format without the day of the week, which is ignored. */
    private static final DateTimeFormatter HTTP = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("d MMM uuuu HH:mm:ss ")
            .appendOffset("+HHMM", "GMT")
            .toFormatter(Locale.ENGLISH);

    private SignedRequestTimeCheck() {}

    /** Returns the time that a header contains, or null if it is malformed or lies before 1970. */
    public static @Nullable Instant parse(String text) {
        String trimmed = text.strip();
        try {
            Instant time = trimmed.indexOf(' ') < 0
                    ? parseBasic(trimmed)
                    : Instant.from(HTTP.parse(
                            trimmed.substring(trimmed.indexOf(',') + 1).strip().replace("UTC", "GMT")));
            return time.isBefore(Instant.EPOCH) ? null : time;
        } catch (DateTimeException e) {
            return null;
        }
    }

    /**
     * Parses a SigV4 timestamp such as 20130524T000000Z, several times faster than a DateTimeFormatter.
     *
     * @throws java.time.DateTimeException if the text is malformed
     */
    private static Instant parseBasic(String text) {
        if (text.length() != 16 || text.charAt(8) != 'T' || text.charAt(15) != 'Z') {
            throw new DateTimeException(text);
        }
        return LocalDate.of(number(text, 0, 4), number(text, 4, 6), number(text, 6, 8))
                .atTime(number(text, 9, 11), number(text, 11, 13), number(text, 13, 15))
                .toInstant(ZoneOffset.UTC);
    }

    private static int number(String text, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                throw new DateTimeException(text);
            }
            number = 10 * number + digit - '0';
        }
        return number;
    }

    /** Returns the time in x-amz-date, or else in Date. Fails if it is missing, malformed or skewed too much. */
    static Instant signed(@Nullable String amzDate, @Nullable String date, Instant now) {
        String text = amzDate != null ? amzDate : date;
        Instant time = text == null ? null : parse(text);
        if (time == null) {
            throw S3Error.ACCESS_DENIED.exception("AWS authentication requires a valid Date or x-amz-date header");
        }
        if (Duration.between(time, now).abs().compareTo(SKEW) > 0) {
            throw S3Error.REQUEST_TIME_TOO_SKEWED
                    .exception()
                    .with("RequestTime", text == null ? "" : text)
                    .with("ServerTime", now.toString())
                    .with("MaxAllowedSkewMilliseconds", Long.toString(SKEW.toMillis()));
        }
        return time;
    }
}
