package io.spirula.common.deployment;

import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of the keys with which machines join a cluster. The monitors remove such a key at the time in its name. */
public final class JoinKeyNames {
    /** The longest time for which such a key is issued. */
    public static final Duration LONGEST = Duration.ofDays(1);

    private static final String PREFIX = "join-until-";
    private static final Pattern ID = Pattern.compile(PREFIX + "(\\d{1,12})");

    private JoinKeyNames() {}

    /** Returns the name of a key that expires at a time, to the second. */
    public static EntityName until(Instant expiry) {
        return EntityName.client(PREFIX + expiry.getEpochSecond());
    }

    public static boolean isOne(EntityName name) {
        return name.type() == EntityType.CLIENT && ID.matcher(name.id()).matches();
    }

    /** A time that lies too far ahead comes from a wrong clock, and counts as passed. */
    public static boolean hasExpired(EntityName name, Clock clock) {
        Matcher id = ID.matcher(name.id());
        if (name.type() != EntityType.CLIENT || !id.matches()) {
            return false;
        }
        Instant expiry = Instant.ofEpochSecond(Long.parseLong(id.group(1)));
        return !expiry.isAfter(clock.earliestNow())
                || ClockGuard.isInFuture(expiry, clock.latestNow().plus(LONGEST));
    }
}
