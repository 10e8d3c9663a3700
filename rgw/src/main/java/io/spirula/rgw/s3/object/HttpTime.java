package io.spirula.rgw.s3.object;

import io.spirula.rgw.message.S3Error;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats and parses the dates in HTTP headers. */
public final class HttpTime {
    private static final String[] DAYS = "Mon Tue Wed Thu Fri Sat Sun".split(" ");
    private static final String[] MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

    private static final Pattern WEEKDAY = Pattern.compile("^[A-Za-z]+,? +");

    /** The three forms of RFC 9110, section 5.6.7, without the day of the week, and ISO 8601. */
    private static final List<DateTimeFormatter> ACCEPTED = List.of(
            DateTimeFormatter.RFC_1123_DATE_TIME,
            new DateTimeFormatterBuilder()
                    .appendPattern("dd-MMM-")
                    .appendValueReduced(ChronoField.YEAR, 2, 4, 1970)
                    .appendPattern(" HH:mm:ss 'GMT'")
                    .toFormatter(Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC),
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC),
            DateTimeFormatter.ISO_OFFSET_DATE_TIME);

    private HttpTime() {}

    /** Returns a time in the form of HTTP's headers. */
    public static String format(Instant time) {
        // Each response has one or two of these, and DateTimeFormatter is slow.
        LocalDateTime utc = LocalDateTime.ofEpochSecond(time.getEpochSecond(), 0, ZoneOffset.UTC);
        StringBuilder out = new StringBuilder(29)
                .append(DAYS[utc.getDayOfWeek().getValue() - 1])
                .append(", ");
        padded(out, utc.getDayOfMonth())
                .append(' ')
                .append(MONTHS[utc.getMonthValue() - 1])
                .append(' ');
        out.append(utc.getYear()).append(' ');
        padded(out, utc.getHour()).append(':');
        padded(out, utc.getMinute()).append(':');
        return padded(out, utc.getSecond()).append(" GMT").toString();
    }

    private static StringBuilder padded(StringBuilder out, int number) {
        return out.append(number < 10 ? "0" : "").append(number);
    }

    /** Parses a time in a form of HTTP's headers or in ISO 8601. Fails with InvalidArgument. */
    static Instant parse(String text) {
        return S3Error.INVALID_ARGUMENT.throwIfNull(parseOrNull(text), "'%s' is not a valid time.", text);
    }

    /** Parses a time like {@link #parse}. Returns null if it is missing or not valid. */
    static @Nullable Instant parseOrNull(@Nullable String text) {
        if (text == null) {
            return null;
        }
        String time = WEEKDAY.matcher(text.strip()).replaceFirst("").replace("UTC", "GMT");
        for (DateTimeFormatter form : ACCEPTED) {
            ParsePosition position = new ParsePosition(0);
            if (form.parseUnresolved(time, position) != null && position.getIndex() == time.length()) {
                try {
                    return Instant.from(form.parse(time));
                } catch (DateTimeException e) {
                    return null;
                }
            }
        }
        return null;
    }
}
