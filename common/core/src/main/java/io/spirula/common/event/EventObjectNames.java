package io.spirula.common.event;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the RADOS objects that store a pool's write events. A PG adds each event to the omap of its newest event
 * object, and starts a new object often. All event objects of a PG share one locator key, so that they are adjacent in
 * the object order: the smallest number that the pool maps to the PG. After a split, this number is still the smallest
 * for one of the resulting PGs. So {@link #locators} includes the locator keys from before a split.
 *
 * <p>An omap key is the version of the write. An object's name begins with a version, too, which is not greater than
 * its keys. Both are formatted so that they sort lexicographically in version order.
 */
public final class EventObjectNames {
    /** The namespace of the event objects. Listings of all namespaces leave it out. */
    public static final Bytes NAMESPACE = Bytes.of(".spirula-events");

    private static final Pattern NAME = Pattern.compile("([0-9a-f]{8})\\.([0-9a-f]{16})\\.[0-9a-f]{8}");

    private EventObjectNames() {}

    /** Returns the locator key of a placement group's event objects. */
    public static Bytes locator(PgPool pool, int seed) {
        for (int number = 0; ; number++) {
            Bytes key = Bytes.of(Integer.toString(number));
            if (pool.pgOf(pool.hashKey(key, NAMESPACE)) == seed) {
                return key;
            }
        }
    }

    /**
     * Returns the locator keys of all placement groups' event objects.
     *
     * @param pgNum the number of placement groups, which may differ from the pool's current pg_num
     */
    public static List<Bytes> locators(PgPool pool, int pgNum) {
        Set<Integer> found = new HashSet<>();
        List<Bytes> keys = new ArrayList<>(pgNum);
        for (int number = 0; found.size() < pgNum; number++) {
            Bytes key = Bytes.of(Integer.toString(number));
            if (found.add(PgSplitMerge.parent(pool.hashKey(key, NAMESPACE), pgNum))) {
                keys.add(key);
            }
        }
        return keys;
    }

    /** Returns the omap key of a write's event. */
    public static Bytes key(EVersion version) {
        return Bytes.of(text(version));
    }

    /**
     * Returns the id of an event object.
     *
     * @param first a version that no event in the object is older than
     * @param number distinguishes the objects that a PG has started at one version
     */
    public static ObjectId object(PgPool pool, long poolId, Bytes locator, EVersion first, int number) {
        Bytes name = Bytes.of(text(first) + String.format(".%08x", number));
        return ObjectId.head(poolId, NAMESPACE, locator, name, pool.hashKey(locator, NAMESPACE));
    }

    /** Returns the smallest id that an event object with the same locator key can have. */
    public static ObjectId begin(ObjectId object) {
        return new ObjectId(
                object.pool(), NAMESPACE, object.effectiveKey(), Bytes.EMPTY, 0, object.hash(), /* max= */ false);
    }

    /** Returns a lower bound for the omap keys of an event object, derived from its name. */
    public static String firstKey(Bytes objectName) {
        String name = objectName.utf8();
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    /**
     * Returns the version in an event object's name.
     *
     * @throws MalformedInput if the name is not an event object's
     */
    public static EVersion first(ObjectId object) {
        Matcher name = NAME.matcher(object.name().utf8());
        if (!name.matches()) {
            throw new MalformedInput("not an event object: " + object);
        }
        return new EVersion(Integer.parseUnsignedInt(name.group(1), 16), Long.parseUnsignedLong(name.group(2), 16));
    }

    private static String text(EVersion version) {
        return String.format("%08x.%016x", version.epoch(), version.version());
    }
}
