package io.spirula.common.value;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 90}, {@code 500ms}, {@code 1.5h}, {@code 2 days} and {@code 1h 30m}. As in Ceph's
 * parse_timespan, a month has 30 days and a year 365. All methods throw {@link InvalidValueException} for any other
 * text.
 */
public final class Durations {
    private static final String EXPECTED = "is not a duration: write a number with ms, s, m, h, d or w, such as 10m";
    /** Only a unit ends a part, so that {@code 86 400} is not read as a sum. */
    private static final Pattern BETWEEN_PARTS = Pattern.compile("(?<=[A-Za-z])\\s*(?=\\d)");

    private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    private Durations() {}

    /** Parses a duration. A number without a unit counts seconds. Anything beyond 292 years counts as that long. */
    public static Duration parse(String text) {
        BigDecimal nanos = seconds(text, Duration.ofSeconds(1)).movePointRight(9);
        return Duration.ofNanos(nanos.min(LONG_MAX).longValue());
    }

    /** Parses a duration that must be a whole number of {@code unit}, which is also what a bare number counts. */
    public static long whole(String text, Duration unit) {
        BigDecimal[] units = seconds(text, unit).divideAndRemainder(inSeconds(unit));
        if (units[1].signum() != 0) {
            throw new InvalidValueException(
                    text, "is not a multiple of " + inSeconds(unit).toPlainString() + "s");
        }
        return new Quantity(text, units[0], "").times(1);
    }

    /** Parses a duration that must be a whole number of seconds. */
    public static long wholeSeconds(String text) {
        return whole(text, Duration.ofSeconds(1));
    }

    /** Parses a number of seconds, which may have an exponent or be negative, or a duration with a unit. */
    public static double realSeconds(String text) {
        return Numbers.isPlain(text)
                ? Numbers.real(text)
                : seconds(text, Duration.ofSeconds(1)).doubleValue();
    }

    private static BigDecimal seconds(String text, Duration bareUnit) {
        BigDecimal total = BigDecimal.ZERO;
        String[] parts = BETWEEN_PARTS.split(InvalidValueException.stripped(text), -1);
        for (String part : parts) {
            Quantity one;
            try {
                one = Quantity.parse(part, EXPECTED);
            } catch (InvalidValueException e) {
                throw parts.length == 1 ? e : new InvalidValueException(text, EXPECTED);
            }
            if (one.number().signum() < 0) {
                throw new InvalidValueException(text, "is negative: write a duration of 0 or more");
            }
            if (one.unit().equals("M")) {
                String number = one.number().toPlainString();
                throw new InvalidValueException(
                        text, "is ambiguous: write " + number + "m for minutes or " + number + "mo for months");
            }
            Duration unit = one.unit().isEmpty() ? bareUnit : unit(one.unit(), text);
            total = total.add(one.number().multiply(inSeconds(unit)));
        }
        return total;
    }

    private static Duration unit(String name, String text) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "us", "usec" -> Duration.ofNanos(1000);
            case "ms", "msec" -> Duration.ofMillis(1);
            case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
            case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
            case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
            case "d", "day", "days" -> Duration.ofDays(1);
            case "w", "wk", "week", "weeks" -> Duration.ofDays(7);
            case "mo", "month", "months" -> Duration.ofDays(30);
            case "y", "yr", "year", "years" -> Duration.ofDays(365);
            default -> throw new InvalidValueException(text, EXPECTED);
        };
    }

    private static BigDecimal inSeconds(Duration unit) {
        return BigDecimal.valueOf(unit.toNanos(), 9).stripTrailingZeros();
    }
}
