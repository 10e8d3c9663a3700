package io.spirula.rgw.lifecycle;

import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Times;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time at which a rule's action is due: at a date, or some days after a version was stored or replaced. S3 rounds
 * the latter up to the next midnight in UTC.
 *
 * @param date null if the days count
 */
record LifecycleDueDate(int days, @Nullable Instant date) {
    /** The length of a day, unless a test shortens it with rgw_lc_debug_interval. */
    static final Duration DAY = Duration.ofDays(1);

    /**
     * Returns when the action is due, counting days of length {@code day} from {@code since} unless the rule has a
     * fixed date.
     */
    Instant after(Instant since, Duration day) {
        if (date != null) {
            return date;
        }
        Instant end = since.plus(day.multipliedBy(days));
        Instant midnight = end.truncatedTo(ChronoUnit.DAYS);
        return !day.equals(DAY) || midnight.equals(end) ? end : midnight.plus(DAY);
    }

    /** Reads an element with either Days or Date. */
    static LifecycleDueDate of(XmlElement element, int minDays) {
        String date = element.value("Date");
        if ((date == null) == (element.child("Days") == null)) {
            throw XmlElement.malformed(element.name() + " needs either Days or Date.");
        }
        return date == null
                ? new LifecycleDueDate(number(element, "Days", minDays), null)
                : new LifecycleDueDate(0, midnight(date));
    }

    /** Parses the integer in a child element. Fails with InvalidArgument if it is below {@code min}. */
    static int number(XmlElement element, String child, int min) {
        String text = element.required(child);
        try {
            int value = Integer.parseInt(text);
            if (value >= min) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw XmlElement.malformed("'" + text + "' is not a valid number for " + child + ".");
        }
        throw S3Error.INVALID_ARGUMENT.exception(child + " must be at least " + min + ", not " + text + ".");
    }

    private static Instant midnight(String text) {
        try {
            Instant date = Times.parseStrictly(text);
            if (date.equals(date.truncatedTo(ChronoUnit.DAYS))) {
                return date;
            }
        } catch (InvalidValueException e) {
            throw XmlElement.malformed("'" + text + "' is not a date in ISO 8601.");
        }
        throw S3Error.INVALID_ARGUMENT.exception("A date must be at midnight in UTC.");
    }
}
