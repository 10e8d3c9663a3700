package io.spirula.mgr.volumes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot schedules of one CephFS directory, and the retention that they share. They are kept in the monitors'
 * config-key store, as JSON; upstream Ceph keeps them in the metadata pool.
 *
 * @param path the normalized path from the root of the file system
 * @param subvolume the name by which the first schedule was added, or an empty text; {@code group} likewise
 */
record ScheduledDirectory(
        int fileSystem,
        String path,
        String subvolume,
        String group,
        SnapshotRetention retention,
        List<SnapSchedule> schedules) {
    static final String KEY_PREFIX = "mgr/snap_schedule/";

    static String key(int fileSystem, String path) {
        return KEY_PREFIX + fileSystem + path;
    }

    /** Returns the paths of a file system that have committed schedules. */
    static List<String> paths(ModuleConfigKeyStore keys, int fileSystem) {
        List<String> paths = new ArrayList<>();
        int prefix = key(fileSystem, "").length();
        keys.scan(key(fileSystem, "/"), (key, value) -> paths.add(key.substring(prefix)));
        return paths;
    }

    /**
     * Reads the schedules of a directory, which may be none, including changes that are not committed yet.
     *
     * @throws CommandException if an administrator has stored something else
     */
    static ScheduledDirectory read(ModuleConfigKeyStore keys, int fileSystem, String path) {
        Bytes stored = keys.latest(key(fileSystem, path));
        if (stored == null) {
            return new ScheduledDirectory(fileSystem, path, "", "", SnapshotRetention.NONE, List.of());
        }
        try {
            JsonNode json = Jackson.mapper().readTree(stored.utf8());
            List<SnapSchedule> schedules = new ArrayList<>();
            json.path("schedules").forEach(schedule -> schedules.add(SnapSchedule.ofStored(schedule)));
            return new ScheduledDirectory(
                    fileSystem,
                    path,
                    json.path("subvol").asText(),
                    json.path("group").asText(),
                    SnapshotRetention.parse(json.path("retention").asText()),
                    schedules);
        } catch (JsonProcessingException | CommandException e) {
            throw new CommandException(
                    Errno.EIO, "the config-key " + key(fileSystem, path) + " is malformed: remove it");
        }
    }

    /** Queues the write to the config-key store. The retention goes with the last schedule. */
    void write(ModuleConfigKeyStore keys) {
        if (schedules.isEmpty()) {
            keys.remove(key(fileSystem, path));
            return;
        }
        Json json = Json.object()
                .put("subvol", subvolume)
                .put("group", group)
                .put("retention", retention.toString())
                .put("schedules", Json.list(schedules, SnapSchedule::stored));
        keys.put(key(fileSystem, path), Json.render(json, "json"));
    }

    ScheduledDirectory with(List<SnapSchedule> next) {
        return new ScheduledDirectory(fileSystem, path, subvolume, group, retention, next);
    }

    ScheduledDirectory with(SnapshotRetention next) {
        return new ScheduledDirectory(fileSystem, path, subvolume, group, next, schedules);
    }

    /** Returns the latest time for which a schedule is owed a snapshot, or null. One snapshot serves all schedules. */
    @Nullable
    Instant due(Instant now) {
        return schedules.stream()
                .map(schedule -> schedule.due(now))
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }
}
