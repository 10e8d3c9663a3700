package io.spirula.common.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Parses points in time such as {@code 2030-01-31}, {@code 2030-01-31 02:00} and {@code 2030-01-31T02:00:00+01:00}. */
public final class Times {
    private static final DateTimeFormatter FORM = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .optionalStart()
            .appendOffset("+HH", "Z")
            .optionalEnd()
            .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private Times() {}

    /**
     * Parses only the forms of AWS's documents: a date in UTC, or a time of ISO 8601 with its offset.
     *
     * @throws InvalidValueException for any other text
     */
    public static Instant parseStrictly(String text) {
        try {
            return OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
                    .withOffsetSameInstant(ZoneOffset.UTC)
                    .toInstant();
        } catch (DateTimeException e) {
            throw new InvalidValueException(text, "is not a time: write 2030-01-31 or 2030-01-31T02:00:00Z");
        }
    }

    /**
     * Parses a date with an optional time and offset. The defaults are midnight and UTC.
     *
     * @throws InvalidValueException for any other text
     */
    public static Instant parse(String text) {
        String[] parts = InvalidValueException.stripped(text).split("[ Tt]+", 2);
        try {
            return FORM.parse(parts[0] + "T" + (parts.length == 1 ? "00:00" : parts[1]), Instant::from);
        } catch (DateTimeException e) {
            throw new InvalidValueException(
                    text, "is not a time: write 2030-01-31 or 2030-01-31T02:00:00 in UTC, or add an offset");
        }
    }
}
