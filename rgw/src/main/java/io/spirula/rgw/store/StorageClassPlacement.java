package io.spirula.rgw.store;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps the storage classes that an administrator has defined to pools. A blob records its placement target ("place"),
 * which names the pool and not the class, so objects stay readable when a class gets another pool or is removed.
 *
 * @param pools the names of pools by storage class
 * @param defaultPool the pool of all other classes; null for the pool that the store was created with
 * @param sources the pools from which a migration moves data, or has moved all of it
 * @param request the number of the manager's last request that a gateway has stored, or 0. It makes the late change of
 *     a paused gateway fail.
 */
public record StorageClassPlacement(
        SortedMap<String, String> pools,
        @Nullable String defaultPool,
        SortedMap<String, SourceState> sources,
        long request) {
    /** The name prefix of the gateway's global settings that define storage classes. */
    public static final String SETTING = "storage-class-";

    private static final String POOL = "pool.";

    /** The setting of the default pool. No storage class can have its name, or one of those below. */
    public static final String DEFAULT_SETTING = SETTING + "*";

    /** The name prefix of the settings with a {@link SourceState}. The pool's name follows. */
    public static final String SOURCE_SETTING = SETTING + "<";

    /** The setting of the {@link #request}. */
    public static final String REQUEST_SETTING = SETTING + "#";

    /** The states of a pool that a migration moves data from, in order. The names are part of the stored format. */
    public enum SourceState {
        /** Uploads that have begun in the pool may still end there. */
        OPEN,
        /** Writes to the pool fail. */
        CLOSED,
        /** The pool is closed, and has been found empty. */
        EMPTY
    }

    /** Returns the placement that the gateway's global settings define. */
    public static StorageClassPlacement of(Map<String, String> settings) {
        SortedMap<String, String> pools = new TreeMap<>();
        SortedMap<String, SourceState> sources = new TreeMap<>();
        settings.forEach((name, value) -> {
            if (name.startsWith(SOURCE_SETTING)) {
                sources.put(name.substring(SOURCE_SETTING.length()), SourceState.valueOf(value));
            } else if (name.startsWith(SETTING) && !name.equals(DEFAULT_SETTING) && !name.equals(REQUEST_SETTING)) {
                pools.put(name.substring(SETTING.length()), value);
            }
        });
        return new StorageClassPlacement(
                pools,
                settings.get(DEFAULT_SETTING),
                sources,
                Long.parseLong(settings.getOrDefault(REQUEST_SETTING, "0")));
    }

    /** Returns the global settings that define this placement, in a new map. */
    public SortedMap<String, String> settings() {
        SortedMap<String, String> settings = new TreeMap<>();
        pools.forEach((name, pool) -> settings.put(SETTING + name, pool));
        sources.forEach((pool, state) -> settings.put(SOURCE_SETTING + pool, state.name()));
        if (defaultPool != null) {
            settings.put(DEFAULT_SETTING, defaultPool);
        }
        if (request > 0) {
            settings.put(REQUEST_SETTING, Long.toString(request));
        }
        return settings;
    }

    public StorageClassPlacement withPools(SortedMap<String, String> others) {
        return new StorageClassPlacement(others, defaultPool, sources, request);
    }

    /** Returns the placement target for new blobs of a storage class: its pool, or the class name if it has no pool. */
    public String place(String storageClass) {
        String pool = pools.getOrDefault(storageClass, defaultPool);
        return pool == null ? storageClass : placeOfPool(pool);
    }

    /** Returns whether writes to a pool must fail. A pool opens again when a storage class gets it. */
    public boolean isClosed(String pool) {
        return sources.getOrDefault(pool, SourceState.OPEN) != SourceState.OPEN
                && !pools.containsValue(pool)
                && !pool.equals(defaultPool);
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
