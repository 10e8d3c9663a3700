package io.spirula.mgr.volumes.client;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.types.Errno;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Sizes;
import io.spirula.mgr.volumes.SubvolumeBackend;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The directories below {@code /volumes} that one command works on, with the operations that subvolume groups and
 * subvolumes share. Source of the layout and the output: the manager's module volumes.
 *
 * @param groupArgument the name of the command argument that holds the subvolume group
 */
record VolumeDirectoryTree(
        SubvolumeBackend.Volume volume, CommandInvocation call, CephFsDirectory root, String groupArgument) {
    static final String VOLUMES = "volumes";
    static final String NO_GROUP = "_nogroup";
    static final List<String> INTERNAL = List.of(NO_GROUP, "_index", "_legacy", SubvolumeTrash.NAME);
    static final int MODE = 0755;
    static final CommandHandlerResult DONE = CommandHandlerResult.text("");

    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    VolumeDirectoryTree(MdsClient client, SubvolumeBackend.Volume volume, CommandInvocation call) {
        this(volume, call, CephFsDirectory.root(client), "group_name");
    }

    /**
     * Returns this directory tree with the destination group of a clone command ({@code target_group_name}) as the
     * subvolume group to work on.
     */
    VolumeDirectoryTree ofTarget() {
        return new VolumeDirectoryTree(volume, call, root, "target_group_name");
    }

    @Nullable
    CephFsDirectory findVolumes() {
        return root.find(VOLUMES);
    }

    CephFsDirectory volumes() {
        return root.make(VOLUMES, MODE);
    }

    /** Returns the name of the subvolume group that the command names. */
    String groupName() {
        String name = call.string(groupArgument);
        if (name.equals(NO_GROUP)) {
            throw new CommandException(
                    Errno.EPERM, "Operation not permitted for group '" + name + "' as it is an internal group.");
        }
        if (INTERNAL.contains(name)) {
            throw new CommandException(
                    Errno.EINVAL, "'" + name + "' is an internal directory and not a valid group name.");
        }
        return name.isEmpty() ? NO_GROUP : name;
    }

    @Nullable
    CephFsDirectory findGroup() {
        return root.findBelow(VOLUMES, groupName());
    }

    CephFsDirectory group() {
        return orMissing(findGroup(), "subvolume group '" + groupName() + "' does not exist");
    }

    /**
     * Returns the directory of the command's subvolume group, or null if that is the default group and has not been
     * created yet.
     */
    @Nullable
    CephFsDirectory groupOrDefault() {
        return groupName().equals(NO_GROUP) ? findGroup() : group();
    }

    /** Returns the directory of the subvolume group for a new subvolume. Creates the default group if necessary. */
    CephFsDirectory groupForNew() {
        CephFsDirectory found = groupOrDefault();
        return found != null ? found : volumes().make(NO_GROUP, MODE);
    }

    boolean isDataPool(String name) {
        return root.client().mdsMap().dataPools().stream()
                .anyMatch(id -> name.equals(volume.pools().get(id)) || name.equals(Long.toString(id)));
    }

    /** Runs an {@code rm} command. With {@code --force}, ENOENT is ignored. */
    CommandHandlerResult removing(Runnable removal) {
        if (call.flag("force")) {
            CephFsDirectory.unless(Errno.ENOENT, removal);
        } else {
            removal.run();
        }
        return DONE;
    }

    String pool(FileLayout layout) {
        return volume.pools().getOrDefault(layout.pool(), Long.toString(layout.pool()));
    }

    /**
     * Returns the mode, uid and gid from the command's arguments. The mode defaults to 755; the uid and gid default to
     * those of {@code otherwise}.
     */
    ModeAndOwner wantedOwnership(ModeAndOwner otherwise) {
        String mode = call.string("mode", "755");
        if (!mode.matches("(0o)?0*[0-7]{1,6}")) {
            throw new CommandException(Errno.EINVAL, "Invalid mode '" + mode + "'");
        }
        return new ModeAndOwner(
                ModeAndOwner.DIRECTORY | (Integer.parseInt(mode.replace("0o", ""), 8) & ~ModeAndOwner.TYPE),
                id("uid", otherwise.uid()),
                id("gid", otherwise.gid()));
    }

    private int id(String name, int otherwise) {
        long id = call.integer(name, Integer.toUnsignedLong(otherwise));
        if (id >>> Integer.SIZE != 0) {
            throw new CommandException(Errno.EINVAL, "invalid " + name.toUpperCase(Locale.ROOT));
        }
        return (int) id;
    }

    /**
     * Sets a directory's quota, data pool and owner from the command's arguments. The pool is always set explicitly. An
     * inherited pool could change later, and cephx keys that were authorized for the old pool would stop working.
     *
     * @param badPool the error message for an invalid pool, with {@code %s} for its name
     */
    void configure(CephFsDirectory directory, ModeAndOwner owner, String badPool) {
        long size = call.integer("size", 0);
        if (size < 0) {
            throw new CommandException(Errno.EINVAL, "invalid size specified: '" + size + "'");
        }
        if (call.has("size")) {
            directory.setAttribute("ceph.quota.max_bytes", Long.toString(size));
        }
        String pool = call.string("pool_layout", pool(directory.layout()));
        if (!CephFsDirectory.unless(Errno.EINVAL, () -> directory.setAttribute("ceph.dir.layout.pool", pool))) {
            throw new CommandException(Errno.EINVAL, badPool.replace("%s", pool));
        }
        directory.setOwnership(owner);
    }

    /** Returns the JSON fields that {@code fs subvolume info} and {@code fs subvolumegroup info} share. */
    SortedMap<String, Object> info(CephFsDirectory directory) {
        InodeStat stat = directory.stat();
        long quota = stat.quota().maxBytes();
        SortedMap<String, Object> info = new TreeMap<>();
        info.put("atime", time(stat.times().atime()));
        info.put("bytes_pcent", percent(stat.tree().bytes(), quota));
        info.put("bytes_quota", quota == 0 ? "infinite" : (Object) quota);
        info.put("bytes_used", stat.tree().bytes());
        info.put("casesensitive", true);
        info.put("normalization", "none");
        info.put("created_at", time(stat.times().btime()));
        info.put("ctime", time(stat.times().ctime()));
        info.put("data_pool", pool(directory.layout()));
        info.put("gid", Integer.toUnsignedLong(stat.owner().gid()));
        info.put("mode", stat.owner().mode());
        info.put("mon_addrs", volume.monitors());
        info.put("mtime", time(stat.times().mtime()));
        info.put("uid", Integer.toUnsignedLong(stat.owner().uid()));
        return info;
    }

    static String time(Instant time) {
        return SECONDS.format(time);
    }

    private static String percent(long used, long quota) {
        return quota == 0 ? "undefined" : NumberFormats.fixed(100.0 * used / quota, 2);
    }

    /**
     * Handles the command {@code resize}, which changes the quota of a subvolume or a subvolume group.
     *
     * @param kind says which of the two the directory is
     */
    CommandHandlerResult resize(CephFsDirectory directory, String kind) {
        String text = call.string("new_size").toLowerCase(Locale.ROOT);
        boolean infinite = text.equals("inf") || text.equals("infinite");
        long size;
        try {
            size = infinite ? 0 : Sizes.signedBytes(text);
        } catch (InvalidValueException e) {
            throw new CommandException(Errno.EINVAL, "invalid size option '" + text + "'");
        }
        long used = directory.stat().tree().bytes();
        if (!infinite && size <= 0) {
            throw new CommandException(Errno.EINVAL, "Invalid " + kind + " size");
        }
        if (!infinite && size < used && call.flag("no_shrink")) {
            throw new CommandException(
                    Errno.EINVAL,
                    "Can't resize the " + kind + ". The new size '" + size
                            + "' would be lesser than the current used size '" + used + "'");
        }
        directory.setAttribute("ceph.quota.max_bytes", Long.toString(size));
        return CommandOutputFormats.indented(List.of(
                Json.object().put("bytes_used", used),
                Json.object().put("bytes_quota", size),
                Json.object().put("bytes_pcent", percent(used, size))));
    }

    CommandHandlerResult pin(CephFsDirectory directory) {
        String type = call.string("pin_type");
        String setting = call.string("pin_setting");
        String value = type.equals("distributed")
                ? setting.replaceFirst("(?i)^(y|yes|t|true|on)$", "1").replaceFirst("(?i)^(n|no|f|false|off)$", "0")
                : setting;
        if (!value.matches(type.equals("export") ? "-?\\d+" : type.equals("random") ? "(\\d*\\.)?\\d+" : "[01]")) {
            throw new CommandException(Errno.EINVAL, "pin value wrong type: " + setting);
        }
        directory.setAttribute(type.equals("export") ? "ceph.dir.pin" : "ceph.dir.pin." + type, value);
        return CommandHandlerResult.output("{}\n");
    }

    static void removeSnapshot(CephFsDirectory directory, String name) {
        if (!CephFsDirectory.unless(Errno.ENOENT, () -> directory.removeSnapshot(name))) {
            throw new CommandException(Errno.ENOENT, "snapshot '" + name + "' does not exist");
        }
    }

    static CommandHandlerResult snapshotNames(CephFsDirectory directory) {
        return names(directory.snapshots().keySet().stream().map(Bytes::utf8).toList());
    }

    static CommandHandlerResult names(List<String> names) {
        return CommandOutputFormats.indented(
                Json.list(names, name -> Json.object().put("name", name)));
    }

    static CommandHandlerResult object(SortedMap<String, ?> members) {
        return CommandOutputFormats.indented(CommandOutputFormats.object(members));
    }

    static CommandHandlerResult line(String text) {
        return CommandHandlerResult.output(text + "\n");
    }
}
