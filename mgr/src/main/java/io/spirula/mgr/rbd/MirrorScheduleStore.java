package io.spirula.mgr.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * All committed mirror snapshot schedules, by the {@link ScheduleLevelSpec scope} on which each is set. They are kept
 * in the monitors' config-key store; upstream Ceph keeps them in the pools.
 */
record MirrorScheduleStore(Map<ScheduleLevelSpec, MirrorSnapshotSchedule> all) {
    private static final String KEYS = "mgr/rbd_support/mirror_snapshot_schedule/";
    private static final long NAMESPACE_BYTES_MAX = 512 << 10;
    private static final long POOL_BYTES_MAX = 2 << 20;
    private static final int OVERHEAD_BYTES = 32;

    static MirrorScheduleStore read(ModuleConfigKeyStore keys) {
        Map<ScheduleLevelSpec, MirrorSnapshotSchedule> all = new LinkedHashMap<>();
        keys.scan(
                KEYS,
                (key, value) -> all.put(
                        ScheduleLevelSpec.parse(key.substring(KEYS.length())),
                        MirrorSnapshotSchedule.parse(value.utf8())));
        return new MirrorScheduleStore(all);
    }

    /**
     * Returns the schedule that is set directly on a scope (the cluster, a pool, a namespace or an image), including
     * uncommitted changes. Inherited schedules do not count.
     */
    static MirrorSnapshotSchedule latest(ModuleConfigKeyStore keys, ScheduleLevelSpec level) {
        Bytes stored = keys.latest(KEYS + level.id());
        return stored == null ? MirrorSnapshotSchedule.NONE : MirrorSnapshotSchedule.parse(stored.utf8());
    }

    /** Returns whether the stored schedules of the enclosing namespace or pool have reached their size limit. */
    static boolean isFull(ModuleConfigKeyStore keys, ScheduleLevelSpec level) {
        return level.depth() == ScheduleLevelSpec.IMAGE && bytesBelow(keys, level.parent()) >= NAMESPACE_BYTES_MAX
                || level.depth() > ScheduleLevelSpec.POOL
                        && bytesBelow(keys, ScheduleLevelSpec.of(level.pool())) >= POOL_BYTES_MAX;
    }

    private static long bytesBelow(ModuleConfigKeyStore keys, ScheduleLevelSpec level) {
        long[] bytes = {0};
        keys.scan(
                KEYS + level.id() + "/",
                (key, value) -> bytes[0] += key.length() - KEYS.length() + value.size() + OVERHEAD_BYTES);
        return bytes[0];
    }

    /** Queues the write of a mirror snapshot schedule to the config-key store. An empty schedule removes the key. */
    static void write(ModuleConfigKeyStore keys, ScheduleLevelSpec level, MirrorSnapshotSchedule schedule) {
        if (schedule.isEmpty()) {
            keys.remove(KEYS + level.id());
        } else {
            keys.put(KEYS + level.id(), Bytes.of(schedule.toString()));
        }
    }

    /**
     * Returns the scope whose mirror snapshot schedule applies to {@code level}. That is {@code level} itself if it has
     * a schedule, otherwise the nearest enclosing namespace or pool with one, otherwise the whole cluster.
     */
    ScheduleLevelSpec governing(ScheduleLevelSpec level) {
        return level.depth() == 0 || all.containsKey(level) ? level : governing(level.parent());
    }

    /**
     * Returns the mirror snapshot schedule in effect for a pool, namespace or image: its own, or else the inherited
     * one.
     */
    MirrorSnapshotSchedule of(ScheduleLevelSpec level) {
        return all.getOrDefault(governing(level), MirrorSnapshotSchedule.NONE);
    }

    /**
     * Returns the first time after {@code minute}, in minutes since 1970, at which a mirror snapshot may be due in a
     * pool.
     */
    long next(long pool, long minute) {
        ScheduleLevelSpec top = ScheduleLevelSpec.of(pool);
        return all.entrySet().stream()
                .filter(e -> top.contains(e.getKey()))
                .mapToLong(e -> e.getValue().next(minute))
                .reduce(of(top).next(minute), Math::min);
    }
}
