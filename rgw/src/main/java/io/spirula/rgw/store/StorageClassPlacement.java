package io.spirula.rgw.store;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The pools of the storage classes that an administrator has defined. The place of a blob names its pool and not its
 * class, so objects stay readable when a class gets another pool or is removed.
 *
 * @param pools the names of pools by storage class
 */
public record StorageClassPlacement(SortedMap<String, String> pools) {
    /** The beginning of the names of the gateway's global settings that define storage classes. */
    public static final String SETTING = "storage-class-";

    /** Without defined classes, all data is in the driver's usual place. */
    public static final StorageClassPlacement NONE = new StorageClassPlacement(Collections.emptySortedMap());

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

    /** Returns the place for new blobs of a storage class. A class without a pool is a place itself. */
    public String place(String storageClass) {
        String pool = pools.get(storageClass);
        return pool == null ? storageClass : placeOfPool(pool);
    }

    /** Returns the place that stands for a pool. Throws IllegalArgumentException if stores do not accept its name. */
    public static String placeOfPool(String pool) {
        return NameValidator.check(POOL + pool);
    }

    /** Returns the pool that a place names, or {@code usual} if it names none. */
    public static String poolOfPlace(String place, String usual) {
        return place.startsWith(POOL) ? place.substring(POOL.length()) : usual;
    }
}
