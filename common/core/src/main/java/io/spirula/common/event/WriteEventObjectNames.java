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
 * Names the RADOS objects that store a pool's {@linkplain ObjectEvent write events}, the records that OSDs keep of
 * clients' writes. A PG adds each event to the omap of its newest event object, and often starts a new object.
 *
 * <p>All event objects of a PG share one locator key, so that they are adjacent in a listing. The locator key is the
 * smallest decimal number that hashes to the PG. After a split, the parent's locator key is still that of one of the
 * resulting PGs, so {@link #locators} also finds events from before a split.
 *
 * <p>An event's omap key is the version of its write. An object's name begins with a lower bound for the versions in
 * the object. Keys and names sort lexicographically in version order.
 */
public final class WriteEventObjectNames {
    /**
     * The namespace of the RADOS objects that store a pool's {@linkplain ObjectEvent write events}. Listings of all
     * namespaces leave it out.
     */
    public static final Bytes NAMESPACE = Bytes.of(".spirula-events");

    private static final Pattern NAME = Pattern.compile("([0-9a-f]{8})\\.([0-9a-f]{16})\\.[0-9a-f]{8}");

    private WriteEventObjectNames() {}

    /**
     * Returns the locator key of the objects that store a PG's {@linkplain ObjectEvent write events}: the smallest
     * decimal number that hashes to the PG.
     */
    public static Bytes locator(PgPool pool, int seed) {
        for (int number = 0; ; number++) {
            Bytes key = Bytes.of(Integer.toString(number));
            if (pool.pgOf(pool.hashKey(key, NAMESPACE)) == seed) {
                return key;
            }
        }
    }

    /**
     * Returns, for all PGs of a pool, the locator keys of the objects that store their {@linkplain ObjectEvent write
     * events}.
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

    /** Returns the omap key under which the {@link ObjectEvent} of the write with this version is stored. */
    public static Bytes key(EVersion version) {
        return Bytes.of(text(version));
    }

    /**
     * Returns the id of a RADOS object whose omap stores a PG's {@linkplain ObjectEvent write events}.
     *
     * @param first a version that no event in the object is older than
     * @param number distinguishes the objects that a PG has started at one version
     */
    public static ObjectId object(PgPool pool, long poolId, Bytes locator, EVersion first, int number) {
        Bytes name = Bytes.of(text(first) + String.format(".%08x", number));
        return ObjectId.head(poolId, NAMESPACE, locator, name, pool.hashKey(locator, NAMESPACE));
    }

    /**
     * Returns an id that sorts before all objects with the locator key of {@code object}. A listing of the objects that
     * store a PG's {@linkplain ObjectEvent write events} starts there.
     */
    public static ObjectId begin(ObjectId object) {
        return new ObjectId(
                object.pool(), NAMESPACE, object.effectiveKey(), Bytes.EMPTY, 0, object.hash(), /* max= */ false);
    }

    /**
     * Returns a lower bound for the omap keys of an object that stores {@linkplain ObjectEvent write events}. The bound
     * is a part of the object's name.
     */
    public static String firstKey(Bytes objectName) {
        String name = objectName.utf8();
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    /**
     * Returns the version at which an object that stores {@linkplain ObjectEvent write events} was started. No event in
     * the object is older.
     *
     * @throws MalformedInput if the object's name does not contain a version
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
