package io.spirula.rgw.s3.lock;

import io.spirula.rgw.gateway.Attributes;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.XmlWriter;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** The time until which a version cannot be deleted. */
record Retention(RetentionMode mode, Instant until) {
    /** Returns the retention of a version, or null if it has none. */
    static @Nullable Retention of(ObjectVersion version) {
        String mode = version.attribute(Attributes.RETENTION_MODE);
        String until = version.attribute(Attributes.RETAIN_UNTIL);
        return mode == null || until == null ? null : new Retention(RetentionMode.valueOf(mode), Instant.parse(until));
    }

    /** Returns a new retention. Fails with InvalidArgument if its end is malformed or not in the future. */
    static Retention of(RetentionMode mode, String until, Instant now) {
        Instant end;
        try {
            end = OffsetDateTime.parse(until.strip()).toInstant();
        } catch (DateTimeException e) {
            throw S3Error.INVALID_ARGUMENT.exception("The retention's end must be a time in ISO 8601.");
        }
        S3Error.INVALID_ARGUMENT.throwUnless(end.isAfter(now), "The retention's end must be in the future.");
        return new Retention(mode, end);
    }

    /** Returns a version with this retention. */
    ObjectVersion set(ObjectVersion version) {
        return version.withAttribute(Attributes.RETENTION_MODE, mode.name())
                .withAttribute(Attributes.RETAIN_UNTIL, XmlWriter.time(until));
    }

    /**
     * Fails with AccessDenied if this retention must not be replaced.
     *
     * @param next the new retention, or null to remove this one
     * @param bypass whether the sender may end a GOVERNANCE retention and asks for it
     */
    void checkChange(@Nullable Retention next, Instant now, boolean bypass) {
        boolean weaker = next == null || next.mode != mode || next.until.isBefore(until);
        S3Error.ACCESS_DENIED.throwIf(weaker && protects(now, bypass), "The retention can only be extended.");
    }

    /** Returns whether this retention forbids to delete the version now. */
    boolean protects(Instant now, boolean bypass) {
        return now.isBefore(until) && !(bypass && mode == RetentionMode.GOVERNANCE);
    }
}
