package io.spirula.mgr.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * All committed schedules of one kind, by the {@link ScheduleLevelSpec scope} on which each is set. They are kept in
 * the monitors' config-key store; upstream Ceph keeps them in the pools.
 */
record ScheduleStore(Map<ScheduleLevelSpec, RbdSchedule> all) {
    /** The work that a schedule starts. */
    enum Kind {
        MIRROR_SNAPSHOT,
        TRASH_PURGE;

        private String keyPrefix() {
            return "mgr/rbd_support/" + name().toLowerCase(Locale.ROOT) + "_schedule/";
        }

        String commandPrefix() {
            return "rbd " + name().toLowerCase(Locale.ROOT).replace('_', ' ') + " schedule ";
        }
    }

    private static final long NAMESPACE_BYTES_MAX = 512 << 10;
    private static final long POOL_BYTES_MAX = 2 << 20;
    private static final int OVERHEAD_BYTES = 32;

    static ScheduleStore read(ModuleConfigKeyStore keys, Kind kind) {
        Map<ScheduleLevelSpec, RbdSchedule> all = new LinkedHashMap<>();
        keys.scan(
                kind.keyPrefix(),
                (key, value) -> all.put(
                        ScheduleLevelSpec.parse(key.substring(kind.keyPrefix().length())),
                        RbdSchedule.parse(value.utf8())));
        return new ScheduleStore(all);
    }

    /**
     * Returns the schedule that is set directly on a scope (the cluster, a pool, a namespace or an image), including
     * uncommitted changes. Inherited schedules do not count.
     */
    static RbdSchedule latest(ModuleConfigKeyStore keys, Kind kind, ScheduleLevelSpec level) {
        Bytes stored = keys.latest(kind.keyPrefix() + level.id());
        return stored == null ? RbdSchedule.NONE : RbdSchedule.parse(stored.utf8());
    }

    /** Returns whether the stored schedules of the enclosing namespace or pool have reached their size limit. */
    static boolean isFull(ModuleConfigKeyStore keys, Kind kind, ScheduleLevelSpec level) {
        return level.depth() == ScheduleLevelSpec.IMAGE && bytesBelow(keys, kind, level.parent()) >= NAMESPACE_BYTES_MAX
                || level.depth() > ScheduleLevelSpec.POOL
                        && bytesBelow(keys, kind, ScheduleLevelSpec.of(level.pool())) >= POOL_BYTES_MAX;
    }

    private static long bytesBelow(ModuleConfigKeyStore keys, Kind kind, ScheduleLevelSpec level) {
        long[] bytes = {0};
        keys.scan(
                kind.keyPrefix() + level.id() + "/",
                (key, value) -> bytes[0] += key.length() - kind.keyPrefix().length() + value.size() + OVERHEAD_BYTES);
        return bytes[0];
    }

    /** Queues the write of a schedule to the config-key store. An empty schedule removes the key. */
    static void write(ModuleConfigKeyStore keys, Kind kind, ScheduleLevelSpec level, RbdSchedule schedule) {
        if (schedule.isEmpty()) {
            keys.remove(kind.keyPrefix() + level.id());
        } else {
            keys.put(kind.keyPrefix() + level.id(), Bytes.of(schedule.toString()));
        }
    }

    /**
     * Returns the scope whose schedule applies to {@code level}. That is {@code level} itself if it has a schedule,
     * otherwise the nearest enclosing namespace or pool with one, otherwise the whole cluster.
     */
    ScheduleLevelSpec governing(ScheduleLevelSpec level) {
        return level.depth() == 0 || all.containsKey(level) ? level : governing(level.parent());
    }

    /** Returns the schedule in effect for a pool, namespace or image: its own, or else the inherited one. */
    RbdSchedule of(ScheduleLevelSpec level) {
        return all.getOrDefault(governing(level), RbdSchedule.NONE);
    }

    /** Returns the first time after {@code minute}, in minutes since 1970, at which work may be due in a pool. */
    long next(long pool, long minute) {
        ScheduleLevelSpec top = ScheduleLevelSpec.of(pool);
        return all.entrySet().stream()
                .filter(e -> top.contains(e.getKey()))
                .mapToLong(e -> e.getValue().next(minute))
                .reduce(of(top).next(minute), Math::min);
    }

    /** Queues the removal of the schedules of pools that are gone. */
    void prune(ModuleConfigKeyStore keys, Kind kind, Set<Long> pools) {
        all.keySet().stream()
                .filter(level -> level.depth() > 0 && !pools.contains(level.pool()))
                .forEach(level -> write(keys, kind, level, RbdSchedule.NONE));
    }
}
