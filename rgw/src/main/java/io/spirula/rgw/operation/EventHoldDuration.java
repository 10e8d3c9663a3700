package io.spirula.rgw.operation;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.time.Period;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * The duration of an Object Lock event hold, in days or years: the time for which an object version stays protected
 * after the hold is released.
 */
public record EventHoldDuration(Period period) {
    private static final String DAYS = "x-amz-object-lock-event-hold-duration-days";
    private static final String YEARS = "x-amz-object-lock-event-hold-duration-years";
    private static final int MAX_DAYS = 36_500;
    private static final int MAX_YEARS = 100;

    /** Returns the duration in the headers, or null if there is none. Fails with InvalidArgument. */
    public static @Nullable EventHoldDuration of(Headers headers) {
        return headers.has(DAYS) || headers.has(YEARS) ? of(headers.get(DAYS), headers.get(YEARS)) : null;
    }

    /** Returns the duration in an element, or null for null. Fails with InvalidArgument. */
    public static @Nullable EventHoldDuration of(@Nullable XmlElement element) {
        return element == null ? null : of(element.value("Days"), element.value("Years"));
    }

    private static EventHoldDuration of(@Nullable String days, @Nullable String years) {
        S3Error.INVALID_ARGUMENT.throwIf(
                (days == null) == (years == null), "An event hold needs either days or years.");
        return new EventHoldDuration(
                days != null
                        ? Period.ofDays(NumberParser.between(days, "Days", 1, MAX_DAYS))
                        : Period.ofYears(NumberParser.between(String.valueOf(years), "Years", 1, MAX_YEARS)));
    }

    /** Returns the end of the protection if the hold is released at this time. */
    public Instant after(Instant release) {
        return release.atOffset(ZoneOffset.UTC).plus(period).toInstant();
    }

    /** Sets the headers for a duration, or removes them for null. */
    public static void set(Headers headers, @Nullable EventHoldDuration duration) {
        headers.remove(DAYS).remove(YEARS);
        if (duration != null) {
            headers.set(duration.period.getYears() == 0 ? DAYS : YEARS, duration.number());
        }
    }

    public void write(XmlWriter xml) {
        xml.start("EventHoldDuration")
                .text(period.getYears() == 0 ? "Days" : "Years", number())
                .end("EventHoldDuration");
    }

    private String number() {
        return Integer.toString(Math.max(period.getDays(), period.getYears()));
    }
}
