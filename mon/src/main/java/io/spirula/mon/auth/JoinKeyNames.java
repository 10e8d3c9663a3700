package io.spirula.mon.auth;

import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of the keys with which machines join a cluster. The monitors remove such a key at the time in its name. */
public final class JoinKeyNames {
    private static final String PREFIX = "join-until-";
    private static final Pattern ID = Pattern.compile(PREFIX + "(\\d{1,12})");

    private JoinKeyNames() {}

    /** Returns the name of a key that expires at a time, to the second. */
    public static EntityName until(Instant expiry) {
        return EntityName.client(PREFIX + expiry.getEpochSecond());
    }

    static boolean hasExpired(EntityName name, Instant now) {
        Matcher id = ID.matcher(name.id());
        return name.type() == EntityType.CLIENT && id.matches() && Long.parseLong(id.group(1)) <= now.getEpochSecond();
    }
}
