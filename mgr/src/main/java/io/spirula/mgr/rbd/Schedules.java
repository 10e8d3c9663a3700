package io.spirula.mgr.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.mgr.cluster.ModuleStore;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * All committed mirror snapshot schedules by level spec. They are in the monitors' config-key store; upstream Ceph
 * keeps them in the pools.
 */
record Schedules(Map<Level, Schedule> all) {
    private static final String KEYS = "mgr/rbd_support/mirror_snapshot_schedule/";
    private static final long NAMESPACE_BYTES_MAX = 512 << 10;
    private static final long POOL_BYTES_MAX = 2 << 20;
    private static final int OVERHEAD_BYTES = 32;

    static Schedules read(ModuleStore keys) {
        Map<Level, Schedule> all = new LinkedHashMap<>();
        keys.scan(
                KEYS, (key, value) -> all.put(Level.parse(key.substring(KEYS.length())), Schedule.parse(value.utf8())));
        return new Schedules(all);
    }

    /**
     * Returns the schedule that is set directly on a level spec, including uncommitted changes. Inherited schedules do
     * not count.
     */
    static Schedule latest(ModuleStore keys, Level level) {
        Bytes stored = keys.latest(KEYS + level.id());
        return stored == null ? Schedule.NONE : Schedule.parse(stored.utf8());
    }

    /** Returns whether the stored schedules of the enclosing namespace or pool have reached their size limit. */
    static boolean isFull(ModuleStore keys, Level level) {
        return level.depth() == Level.IMAGE && bytesBelow(keys, level.parent()) >= NAMESPACE_BYTES_MAX
                || level.depth() > Level.POOL && bytesBelow(keys, Level.of(level.pool())) >= POOL_BYTES_MAX;
    }

    private static long bytesBelow(ModuleStore keys, Level level) {
        long[] bytes = {0};
        keys.scan(
                KEYS + level.id() + "/",
                (key, value) -> bytes[0] += key.length() - KEYS.length() + value.size() + OVERHEAD_BYTES);
        return bytes[0];
    }

    /** Stages a schedule in the config-key store, or its removal if it is empty. */
    static void write(ModuleStore keys, Level level, Schedule schedule) {
        if (schedule.isEmpty()) {
            keys.remove(KEYS + level.id());
        } else {
            keys.put(KEYS + level.id(), Bytes.of(schedule.toString()));
        }
    }

    /**
     * Returns the innermost of image, namespace and pool that has a schedule, starting at {@code level}; otherwise the
     * cluster-wide level.
     */
    Level governing(Level level) {
        return level.depth() == 0 || all.containsKey(level) ? level : governing(level.parent());
    }

    /**
     * Returns the mirror snapshot schedule in effect for a pool, namespace or image: its own, or else the inherited
     * one.
     */
    Schedule of(Level level) {
        return all.getOrDefault(governing(level), Schedule.NONE);
    }

    /**
     * Returns the first time after {@code minute}, in minutes since 1970, at which a mirror snapshot may be due in a
     * pool.
     */
    long next(long pool, long minute) {
        Level top = Level.of(pool);
        return all.entrySet().stream()
                .filter(e -> top.contains(e.getKey()))
                .mapToLong(e -> e.getValue().next(minute))
                .reduce(of(top).next(minute), Math::min);
    }
}
