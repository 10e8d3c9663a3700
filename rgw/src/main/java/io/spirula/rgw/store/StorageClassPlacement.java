package io.spirula.rgw.store;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Maps the storage classes that an administrator has defined to pools. A blob records its placement target ("place"),
 * which names the pool and not the class, so objects stay readable when a class gets another pool or is removed.
 *
 * @param pools the names of pools by storage class
 */
public record StorageClassPlacement(SortedMap<String, String> pools) {
    /** The name prefix of the gateway's global settings that define storage classes. */
    public static final String SETTING = "storage-class-";

    private static final String POOL = "pool.";

    /** Returns the placement that the gateway's global settings define. */
    public static StorageClassPlacement of(Map<String, String> settings) {
        SortedMap<String, String> pools = new TreeMap<>();
        settings.forEach((name, pool) -> {
            if (name.startsWith(SETTING)) {
                pools.put(name.substring(SETTING.length()), pool);
            }
        });
        return new StorageClassPlacement(pools);
    }

    /** Returns the placement target for new blobs of a storage class: its pool, or the class name if it has no pool. */
    public String place(String storageClass) {
        String pool = pools.get(storageClass);
        return pool == null ? storageClass : placeOfPool(pool);
    }

    /**
     * Returns the name of the placement target that stands for a pool.
     *
     * @throws IllegalArgumentException if the pool's name is not valid in a store
     */
    public static String placeOfPool(String pool) {
        return StoreNameValidator.check(POOL + pool);
    }

    /** Returns whether {@link #placeOfPool} accepts a pool's name. */
    public static boolean isValidPool(String pool) {
        return StoreNameValidator.isValid(POOL + pool);
    }

    /** Returns the pool of a placement target, or {@code usual} if the target names no pool. */
    public static String poolOfPlace(String place, String usual) {
        return place.startsWith(POOL) ? place.substring(POOL.length()) : usual;
    }
}
