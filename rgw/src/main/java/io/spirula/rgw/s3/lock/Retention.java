package io.spirula.rgw.s3.lock;

import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.EventHoldDuration;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.Period;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Object Lock retention of an object version: the time until which it cannot be deleted. An event hold extends the
 * retention until a fixed duration after the hold is released.
 *
 * @param until the earliest end
 * @param hold the duration of the event hold; null unless one is on
 * @param released whether the event hold was switched off
 */
record Retention(
        RetentionMode mode, Instant until, @Nullable EventHoldDuration hold, boolean released) {
    static final String MODE = "x-amz-object-lock-mode";
    static final String UNTIL = "x-amz-object-lock-retain-until-date";
    static final String EVENT_HOLD = "x-amz-object-lock-event-hold";
    private static final String ON = "ON";
    private static final String OFF = "OFF";

    /** Returns the retention of a version, or null if it has none. */
    static @Nullable Retention of(ObjectVersion version) {
        String mode = version.attribute(ObjectAttributeNames.RETENTION_MODE);
        String until = version.attribute(ObjectAttributeNames.RETAIN_UNTIL);

        String event = version.attribute(ObjectAttributeNames.EVENT_HOLD);
        EventHoldDuration hold = event == null || event.equals(OFF) ? null : new EventHoldDuration(Period.parse(event));
        if (mode == null || until == null) { // Another zone may have removed the retention without knowing the hold.
            return hold == null ? null : new Retention(RetentionMode.GOVERNANCE, Instant.EPOCH, hold, false);
        }
        return new Retention(RetentionMode.valueOf(mode), Instant.parse(until), hold, OFF.equals(event));
    }

    /**
     * Returns the retention that headers ask for. Fails with InvalidArgument.
     *
     * @param before the present retention, whose event hold stays on unless the headers switch it off
     */
    static Retention of(RetentionMode mode, Headers headers, @Nullable Retention before, Clock clock) {
        String status = headers.get(EVENT_HOLD);
        EventHoldDuration wanted = EventHoldDuration.of(headers);
        EventHoldDuration present = before == null ? null : before.hold;
        EventHoldDuration hold = wanted == null ? present : wanted;
        boolean off = OFF.equals(status);
        boolean valid = ON.equals(status) ? hold != null : (status == null || off) && Objects.equals(hold, present);
        S3Error.INVALID_ARGUMENT.throwUnless(valid, "An event hold must be ON with a duration, or OFF.");
        String date = headers.get(UNTIL);
        S3Error.INVALID_ARGUMENT.throwIf(
                date == null && hold == null && before == null, "A retention needs a date or an event hold.");
        Instant now = clock.latestNow();
        Instant until = date != null ? future(date, clock.earliestNow()) : before == null ? now : before.until;
        return new Retention(mode, end(until, hold, now), off ? null : hold, off);
    }

    private static Instant future(String date, Instant now) {
        Instant end;
        try {
            end = OffsetDateTime.parse(date.strip()).toInstant();
        } catch (DateTimeException e) {
            throw S3Error.INVALID_ARGUMENT.exception("The retention's end must be a time in ISO 8601.");
        }
        S3Error.INVALID_ARGUMENT.throwUnless(end.isAfter(now), "The retention's end must be in the future.");
        return end;
    }

    /** Returns the time at which the retention would expire if its event hold were released at {@code now}. */
    Instant end(Instant now) {
        return end(until, hold, now);
    }

    private static Instant end(Instant until, @Nullable EventHoldDuration hold, Instant now) {
        return hold != null && hold.after(now).isAfter(until) ? hold.after(now) : until;
    }

    /** Returns the status of the event hold, ON or OFF, or null if there has been none. */
    @Nullable
    String holdStatus() {
        return hold != null ? ON : released ? OFF : null;
    }

    /** Returns the attributes of a version with this retention. */
    Map<String, String> attributes() {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put(ObjectAttributeNames.RETENTION_MODE, mode.name());
        attributes.put(ObjectAttributeNames.RETAIN_UNTIL, XmlWriter.time(until));
        if (hold != null || released) {
            attributes.put(
                    ObjectAttributeNames.EVENT_HOLD,
                    hold == null ? OFF : hold.period().toString());
        }
        return attributes;
    }

    /** Returns a version with another retention, or without one for null. */
    static ObjectVersion set(ObjectVersion version, @Nullable Retention retention) {
        Map<String, String> values = retention == null ? Map.of() : retention.attributes();
        ObjectVersion result = version;
        for (String name : List.of(
                ObjectAttributeNames.RETENTION_MODE,
                ObjectAttributeNames.RETAIN_UNTIL,
                ObjectAttributeNames.EVENT_HOLD)) {
            result = result.withAttribute(name, values.get(name));
        }
        return result;
    }

    /**
     * Fails with AccessDenied if this retention must not be replaced.
     *
     * @param next the new retention, or null to remove this one
     * @param bypass whether the sender may end a GOVERNANCE retention and asks for it
     */
    void checkChange(@Nullable Retention next, Instant now, boolean bypass) {
        boolean weaker = next == null || next.mode != mode || next.end(now).isBefore(end(now));
        S3Error.ACCESS_DENIED.throwIf(weaker && protects(now, bypass), "The retention can only be extended.");
    }

    /** Returns whether this retention forbids to delete the version now. */
    boolean protects(Instant now, boolean bypass) {
        return now.isBefore(end(now)) && !(bypass && mode == RetentionMode.GOVERNANCE);
    }
}
