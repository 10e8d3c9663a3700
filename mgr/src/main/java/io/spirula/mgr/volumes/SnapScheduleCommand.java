package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MgrConf.MGR_SNAP_SCHEDULE_ALLOW_M_GRANULARITY;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One command of {@code fs snap-schedule}. The manager takes snapshots with all rights, so this class checks the
 * sender's limits to file systems and paths. Source of the arguments and the output: pybind/mgr/snap_schedule of Ceph
 * 18.
 */
final class SnapScheduleCommand {
    static final String PREFIX = "fs snap-schedule ";

    private static final int DIRECTORIES_MAX = 1000;
    private static final int SCHEDULES_MAX = 16;
    private static final int PATH_CHARACTERS_MAX = 1024;

    private final CommandInvocation call;
    private final boolean isWrite;
    private final Predicate<Map<String, String>> allowed;
    private final ModuleConfigKeyStore keys;
    private final Config config;
    private final String fileSystemName;
    private final int fileSystem;
    private final String path;

    /** Finds the directory that a command names, and throws {@code CommandException} if the sender may not use it. */
    SnapScheduleCommand(
            CommandSpec spec,
            CommandInvocation call,
            Predicate<Map<String, String>> allowed,
            ModuleConfigKeyStore keys,
            Config config) {
        this.call = call;
        this.allowed = allowed;
        this.keys = keys;
        this.config = config;
        isWrite = spec.isWrite();
        FsMap map = keys.cluster().fsMap();
        fileSystemName = call.string("fs").isEmpty() ? onlyFileSystem(call, map) : call.string("fs");
        VolumesModule.requireFileSystem(spec, call, fileSystemName);
        fileSystem = map.idOf(fileSystemName);
        invalidIf(fileSystem == FsMap.NONE, "no such file system: " + fileSystemName);
        path = path(call);
        refuseIf(!mayUse(path), Errno.EACCES, "access denied: the key's capabilities do not cover " + path);
    }

    int fileSystem() {
        return fileSystem;
    }

    private static String onlyFileSystem(CommandInvocation call, FsMap map) {
        List<String> names = map.fileSystems().values().stream()
                .map(MdsMap::name)
                .filter(call.sender().caps()::seesFileSystem)
                .toList();
        refuseIf(names.isEmpty(), Errno.ENOENT, "no filesystem found");
        invalidIf(names.size() > 1, "filesystem argument is required when there is more than one file system");
        return names.getFirst();
    }

    /** Returns the normalized path. That of a subvolume is the directory that has its snapshots. */
    private static String path(CommandInvocation call) {
        String subvolume = call.string("subvol");
        String group = call.string("group");
        invalidIf(subvolume.isEmpty() && !group.isEmpty(), "--group needs --subvol");
        invalidIf(
                (subvolume + group).contains("/") || subvolume.matches("\\.\\.?") || group.matches("\\.\\.?"),
                "invalid name of a subvolume or a group");
        String given = subvolume.isEmpty()
                ? call.string("path", "/")
                : "/volumes/" + (group.isEmpty() ? "_nogroup" : group) + "/" + subvolume;
        invalidIf(
                !given.startsWith("/")
                        || given.length() > PATH_CHARACTERS_MAX
                        || given.chars().anyMatch(Character::isISOControl),
                "a path begins with / at the root of the file system, and has at most " + PATH_CHARACTERS_MAX
                        + " printable characters");
        Deque<String> names = new ArrayDeque<>();
        for (String name : given.split("/", -1)) {
            if (name.equals("..")) {
                names.pollLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return "/" + String.join("/", names);
    }

    /**
     * Returns whether the caps allow the command for the directory that it really concerns. A key with caps for the
     * metadata servers must also be able to read the directory, or to take its snapshots, by itself.
     */
    private boolean mayUse(String directory) {
        Map<String, String> arguments = call.texts();
        arguments.put("path", directory);
        arguments.put("fs", fileSystemName);
        ClusterView cluster = keys.cluster();
        EntityAuth key = cluster.state().keys().get(call.sender().name());
        String caps = key == null ? "" : key.caps().getOrDefault("mds", "");
        int access = isWrite ? MdsCaps.WRITE | MdsCaps.SNAPSHOT : MdsCaps.READ;
        return allowed.test(arguments)
                && (caps.isEmpty()
                        || MdsCaps.of(caps, fileSystemName, null)
                                .allowsAnyUser(Bytes.of(directory), new MdsCaps.FileOwner(0, 0), 0700, access));
    }

    /**
     * Runs the command, and queues its change for the next commit.
     *
     * @param limit the most snapshots that a directory can have
     */
    CommandHandlerResult run(Instant now, int limit) {
        ScheduledDirectory directory = ScheduledDirectory.read(keys, fileSystem, path);
        String verb = call.prefix().substring(PREFIX.length());
        return switch (verb) {
            case "status" -> status(directory);
            case "list" -> list();
            case "add" -> changed(added(directory, now), "Schedule set for");
            case "remove" -> {
                List<SnapSchedule> rest = new ArrayList<>(directory.schedules());
                rest.removeAll(selected(directory));
                yield changed(directory.with(rest), "Schedule removed for");
            }
            case "activate", "deactivate" -> {
                List<SnapSchedule> selected = selected(directory);
                List<SnapSchedule> all = directory.schedules().stream()
                        .map(s -> selected.contains(s) ? s.activated(verb.equals("activate"), now) : s)
                        .toList();
                yield changed(directory.with(all), "Schedule " + verb + "d for");
            }
            case "retention add" -> {
                SnapshotRetention added = retention(directory);
                checkMinutes(added.counts().containsKey(SnapshotRetention.Period.MINUTE));
                SnapshotRetention all = directory.retention().with(added);
                invalidIf(
                        all.total() >= limit,
                        all + " keeps " + all.total() + " snapshots, and mds_max_snaps_per_dir leaves room for "
                                + (limit - 1));
                yield changed(directory.with(all), "Retention added to");
            }
            default ->
                changed(directory.with(directory.retention().without(retention(directory))), "Retention removed from");
        };
    }

    private CommandHandlerResult changed(ScheduledDirectory directory, String text) {
        directory.write(keys);
        return CommandHandlerResult.output(text + " path " + path + "\n");
    }

    /** Refuses the letter that means months in Ceph 16, so that its scripts do not keep minutes in their place. */
    private void checkMinutes(boolean hasMinutes) {
        invalidIf(
                hasMinutes && !config.get(MGR_SNAP_SCHEDULE_ALLOW_M_GRANULARITY),
                "m means minutes, and needs the option mgr/snap_schedule/allow_m_granularity; write M for months");
    }

    private ScheduledDirectory added(ScheduledDirectory directory, Instant now) {
        String repeat = call.string("snap_schedule");
        Duration interval = SnapSchedule.interval(repeat);
        checkMinutes(repeat.endsWith("m"));
        Instant start = call.has("start") ? SnapSchedule.time(call.string("start")) : now.truncatedTo(ChronoUnit.DAYS);
        invalidIf(
                start.isBefore(Instant.EPOCH) || start.isAfter(SnapSchedule.time("9999-01-01")),
                "the start time is out of range");
        List<SnapSchedule> all = new ArrayList<>(directory.schedules());
        // Without a start time, the same command must not add a second schedule on the next day.
        refuseIf(
                all.stream()
                        .anyMatch(s -> SnapSchedule.interval(s.repeat()).equals(interval)
                                && (!call.has("start") || s.start().equals(start))),
                Errno.EEXIST,
                "Found existing schedule " + repeat + " for path " + path);
        refuseIf(all.size() >= SCHEDULES_MAX, Errno.E2BIG, "a path has at most " + SCHEDULES_MAX + " schedules");
        all.add(new SnapSchedule(repeat, start, now, true, now, SnapSchedule.History.NONE));
        if (all.size() > 1) {
            return directory.with(all);
        }
        refuseIf(
                ScheduledDirectory.paths(keys, fileSystem).size() >= DIRECTORIES_MAX,
                Errno.E2BIG,
                "a file system has at most " + DIRECTORIES_MAX + " paths with schedules");
        return new ScheduledDirectory(
                fileSystem, path, call.string("subvol"), call.string("group"), SnapshotRetention.NONE, all);
    }

    /** Returns the schedules that the arguments {@code repeat} and {@code start} select, which must be some. */
    private List<SnapSchedule> selected(ScheduledDirectory directory) {
        Duration repeat = call.has("repeat") ? SnapSchedule.interval(call.string("repeat")) : null;
        Instant start = call.has("start") ? SnapSchedule.time(call.string("start")) : null;
        List<SnapSchedule> found = directory.schedules().stream()
                .filter(s -> repeat == null || repeat.equals(SnapSchedule.interval(s.repeat())))
                .filter(s -> start == null || start.equals(s.start()))
                .toList();
        refuseIf(found.isEmpty(), Errno.ENOENT, "SnapSchedule for " + path + " not found");
        return found;
    }

    private SnapshotRetention retention(ScheduledDirectory directory) {
        refuseIf(directory.schedules().isEmpty(), Errno.ENOENT, "No schedule found for " + path);
        String count = call.string("retention_count");
        String spec = call.string("retention_spec_or_period");
        invalidIf(
                count.isEmpty() ? spec.isEmpty() : spec.length() != 1 || !count.matches("[0-9]+"),
                "write a retention as 24h7d, or as h 24");
        return SnapshotRetention.parse(count + spec);
    }

    private boolean isJson() {
        return call.format().startsWith("json");
    }

    private CommandHandlerResult status(ScheduledDirectory directory) {
        List<Object> all = Json.list(
                directory.schedules(),
                schedule -> Json.object()
                        .put("fs", fileSystemName)
                        .put("subvol", directory.subvolume().isEmpty() ? null : directory.subvolume())
                        .put("group", directory.group().isEmpty() ? null : directory.group())
                        .put("path", path)
                        .put("rel_path", path)
                        .put("retention", directory.retention().json())
                        .putAll(schedule.status()));
        return isJson()
                ? Json.answer(call, all)
                : CommandHandlerResult.output(all.stream()
                        .map(schedule -> Json.render(schedule, "json").utf8() + "\n")
                        .collect(Collectors.joining("===\n")));
    }

    private CommandHandlerResult list() {
        String below = path.endsWith("/") ? path : path + "/";
        boolean isRecursive = call.flag("recursive");
        StringBuilder lines = new StringBuilder();
        List<String> repeats = new ArrayList<>();
        List<Json> retentions = new ArrayList<>();
        for (String other : ScheduledDirectory.paths(keys, fileSystem)) {
            if (other.equals(path) || isRecursive && other.startsWith(below) && mayUse(other)) {
                ScheduledDirectory directory = ScheduledDirectory.read(keys, fileSystem, other);
                for (SnapSchedule schedule : directory.schedules()) {
                    lines.append(other + " " + schedule.repeat() + " " + directory.retention() + "\n");
                    repeats.add(schedule.repeat());
                    retentions.add(directory.retention().json());
                }
            }
        }
        if (isJson()) {
            Json all = Json.object().put("path", path).put("schedule", repeats).put("retention", retentions);
            return Json.answer(call, repeats.isEmpty() ? Json.object() : all);
        }
        refuseIf(repeats.isEmpty(), Errno.ENOENT, "SnapSchedule for " + path + " not found");
        return CommandHandlerResult.output(lines.toString());
    }
}
