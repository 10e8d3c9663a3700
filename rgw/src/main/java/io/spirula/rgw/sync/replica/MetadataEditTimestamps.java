package io.spirula.rgw.sync.replica;

import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * Resolves conflicts when zones concurrently edit an object version's tags, ACL, retention, event hold or legal hold.
 * The version stores an edit timestamp for each of these fields, and the greater timestamp wins. A new timestamp is
 * always greater than the one that it replaces, so clock skew affects only concurrent edits.
 *
 * <p>A retention's timestamp is prefixed with the latest end date of any COMPLIANCE retention that the version has had.
 * So an edit in another zone can never shorten such a retention.
 */
final class MetadataEditTimestamps {
    private static final String LOCKED = "stamp-lock";
    private static final int DIGITS = 16;

    private enum Field {
        TAGS("stamp-tags", ObjectAttributeNames.TAGS),
        ACL("stamp-acl"),
        IMPORT("stamp-import", ObjectAttributeNames.IMPORTED),
        RETENTION("stamp-retention", ObjectAttributeNames.RETENTION_MODE, ObjectAttributeNames.RETAIN_UNTIL),
        EVENT("stamp-event", ObjectAttributeNames.EVENT_HOLD),
        HOLD("stamp-hold", ObjectAttributeNames.LEGAL_HOLD);

        final String stamp;
        final List<String> attributes;

        Field(String stamp, String... attributes) {
            this.stamp = stamp;
            this.attributes = List.of(attributes);
        }

        String value(ObjectVersion version) {
            return this == ACL
                    ? version.owner() + " " + version.acl().hex()
                    : attributes.stream().map(version::attribute).toList().toString();
        }

        boolean differs(ObjectVersion one, ObjectVersion other) {
            return !value(one).equals(value(other));
        }

        /**
         * Returns the sort key that decides a conflict on this field: its edit timestamp, and then its value as a
         * tie-breaker.
         */
        String rank(ObjectVersion version) {
            return text(version, stamp) + " " + value(version);
        }

        ObjectVersion copy(ObjectVersion from, ObjectVersion to) {
            ObjectVersion result = this == ACL ? to.withOwner(from.owner()).withAcl(from.acl()) : to;
            for (String name : attributes) {
                result = result.withAttribute(name, from.attribute(name));
            }
            return result.withAttribute(stamp, from.attribute(stamp));
        }
    }

    private MetadataEditTimestamps() {}

    /**
     * Returns the timestamps of the last edits that have set a retention and a legal hold; empty if there was neither.
     */
    static String locked(ObjectVersion version) {
        return text(version, LOCKED);
    }

    /**
     * Returns {@code after} with a new edit timestamp for each field (tags, ACL, retention, holds) that differs from
     * {@code before}.
     */
    static ObjectVersion stamp(ObjectVersion before, ObjectVersion after, Instant now) {
        ObjectVersion result = after;
        for (Field field : Field.values()) {
            // An event hold also renews the stamp of its retention, which protects the version from removals.
            if (!field.differs(before, after) && !(field == Field.RETENTION && Field.EVENT.differs(before, after))) {
                continue;
            }
            String old = text(before, field.stamp);
            String compliance =
                    max(old.isEmpty() ? "" : old.substring(0, DIGITS), max(compliance(before), compliance(after)));
            String stamp = (field == Field.RETENTION ? compliance : "") + next(old, now);
            result = result.withAttribute(field.stamp, stamp);
            if (field == Field.RETENTION && after.attribute(ObjectAttributeNames.RETENTION_MODE) != null) {
                result = withLocks(result, stamp + "0".repeat(DIGITS));
            } else if (field == Field.HOLD && "ON".equals(after.attribute(ObjectAttributeNames.LEGAL_HOLD))) {
                result = withLocks(result, "0".repeat(2 * DIGITS) + stamp);
            }
        }
        return result;
    }

    /**
     * Merges two zones' metadata of a version: takes each field from {@code remote} if its edit timestamp is greater.
     */
    static ObjectVersion join(ObjectVersion local, ObjectVersion remote) {
        ObjectVersion result = local;
        for (Field field : Field.values()) {
            if (field.rank(remote).compareTo(field.rank(local)) > 0) {
                result = field.copy(remote, result);
            }
        }
        return locked(remote).isEmpty() ? result : withLocks(result, locked(remote));
    }

    /**
     * Merges two results of {@link #locked}. Takes the later timestamp for the retention and for the legal hold
     * separately, so that one cannot hide the other.
     */
    static String joinLocks(String one, String other) {
        int hold = 2 * DIGITS;
        return one.isEmpty() || other.isEmpty()
                ? one + other
                : max(one.substring(0, hold), other.substring(0, hold))
                        + max(one.substring(hold), other.substring(hold));
    }

    private static ObjectVersion withLocks(ObjectVersion version, String locks) {
        return version.withAttribute(LOCKED, joinLocks(locked(version), locks));
    }

    private static String compliance(ObjectVersion version) {
        boolean applies = "COMPLIANCE".equals(version.attribute(ObjectAttributeNames.RETENTION_MODE));
        Instant end = applies ? Instant.parse(text(version, ObjectAttributeNames.RETAIN_UNTIL)) : Instant.EPOCH;
        return HexFormat.of().toHexDigits(end.getEpochSecond());
    }

    private static String next(String stamp, Instant now) {
        long last = stamp.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(stamp.substring(stamp.length() - DIGITS));
        return HexFormat.of().toHexDigits(Math.max(last + 1, now.toEpochMilli()));
    }

    private static String max(String one, String other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    private static String text(ObjectVersion version, String attribute) {
        return version.attributes().getOrDefault(attribute, "");
    }
}
