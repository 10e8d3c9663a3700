package io.spirula.mgr.volumes.client;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.mgrlink.SubvolumeLocation;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@code fs subvolume} command. A subvolume is the directory {@code /volumes/GROUP/NAME}, which holds the
 * snapshots and the custom metadata. The user's files are in a subdirectory that is named by a UUID. That subdirectory
 * gets its name only when the subvolume is complete, so no state file like Ceph's {@code .meta} is needed.
 */
record SubvolumeCommand(VolumeDirectoryTree tree, CommandInvocation call, String name) {
    private static final Pattern DATA = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final String UNFINISHED = ".new";
    private static final String METADATA = "user.subvolume.";
    private static final String NAMESPACE = "fsvolumens_";
    private static final int NAMESPACE_BYTES_MAX = 255;
    private static final List<String> FEATURES =
            List.of("snapshot-clone", "snapshot-autoprotect", "snapshot-retention");
    private static final int PENDING_SHOWN_MAX = 256;
    private static final String BAD_POOL = "invalid pool layout '%s' -- need a valid data pool";

    SubvolumeCommand(VolumeDirectoryTree tree, CommandInvocation call) {
        this(tree, call, call.string("sub_name", call.string("clone_name")));
    }

    /**
     * Runs the {@code fs subvolume} command.
     *
     * @param verb the words after {@code fs subvolume}, such as {@code snapshot create}
     */
    CommandHandlerResult run(String verb) {
        return switch (verb) {
            case "ls" -> VolumeDirectoryTree.names(subvolumes(tree.groupOrDefault()));
            case "exist" ->
                VolumeDirectoryTree.line((subvolumes(tree.findGroup()).isEmpty() ? "no " : "") + "subvolume exists");
            case "create" -> create();
            case "rm" -> tree.removing(this::remove);
            case "getpath" -> VolumeDirectoryTree.line(data().path());
            case "info" -> info();
            case "resize" -> tree.resize(data(), "subvolume");
            case "pin" -> tree.pin(completeBase());
            case "evict" -> evict();
            case "snapshot ls" -> VolumeDirectoryTree.snapshotNames(base());
            case "snapshot create" -> {
                CephFsDirectory base = completeBase();
                CephFsDirectory.unless(Errno.EEXIST, () -> base.makeSnapshot(call.string("snap_name")));
                yield VolumeDirectoryTree.DONE;
            }
            case "snapshot rm" -> tree.removing(this::removeSnapshot);
            case "snapshot info" -> snapshotInfo();
            case "snapshot getpath" -> {
                CephFsDirectory base = base();
                String snapshot = call.string("snap_name");
                snapshot(base);
                yield VolumeDirectoryTree.line(base.path() + "/.snap/" + snapshot + "/"
                        + dataIn(base, snapshot).name().utf8());
            }
            case "snapshot protect", "snapshot unprotect" -> {
                base();
                yield CommandHandlerResult.text("Deprecation warning: '" + verb
                        + "' call is deprecated and will be removed in a future release");
            }
            case "snapshot clone" -> beginClone();
            case "metadata rm", "snapshot metadata rm" -> tree.removing(() -> metadata(verb));
            default -> metadata(verb);
        };
    }

    /** Handles the commands of {@code fs clone}. */
    CommandHandlerResult clone(String verb) {
        SubvolumeClone clone = SubvolumeClone.of(anyBase());
        if (clone == null) {
            throw new CommandException(
                    Errno.EOPNOTSUPP,
                    "operation 'clone-" + verb + "' is not allowed on subvolume '" + name + "' of type subvolume");
        }
        if (verb.equals("cancel")) {
            clone.cancel();
            return VolumeDirectoryTree.DONE;
        }
        return VolumeDirectoryTree.object(new TreeMap<>(Map.of("status", clone.status(call.string("vol_name")))));
    }

    private CommandHandlerResult beginClone() {
        CephFsDirectory base = anyBase();
        snapshot(base);
        VolumeDirectoryTree targets = tree.ofTarget();
        CephFsDirectory group = targets.groupForNew();
        String target = call.string("target_sub_name");
        CephFsDirectory known = group.find(target);
        if (known != null && (SubvolumeClone.of(known) != null || dataName(known) != null)) {
            throw new CommandException(Errno.EEXIST, "subvolume '" + target + "' exists");
        }
        String pool = call.string("pool_layout");
        if (!pool.isEmpty() && !tree.isDataPool(pool)) {
            throw new CommandException(Errno.EINVAL, BAD_POOL.replace("%s", pool));
        }
        CephFsDirectory made = group.make(target, VolumeDirectoryTree.MODE);
        made.setAttribute("ceph.dir.subvolume", "1");
        SubvolumeClone.begin(tree.volumes(), made, source(), pool);
        return VolumeDirectoryTree.DONE;
    }

    private SubvolumeClone.SourceSnapshot source() {
        return new SubvolumeClone.SourceSnapshot(tree.groupName(), name, call.string("snap_name"));
    }

    private List<SubvolumeClone> pendingClones() {
        return SubvolumeClone.waiting(tree.volumes(), source()::equals, PENDING_SHOWN_MAX);
    }

    SubvolumeLocation place() {
        CephFsDirectory data = data();
        return new SubvolumeLocation(
                data.path(), tree.pool(data.layout()), data.layout().namespace().utf8());
    }

    private static List<String> subvolumes(@Nullable CephFsDirectory group) {
        return group == null ? List.of() : group.directories();
    }

    /**
     * Returns the subvolume's base directory.
     *
     * @throws CommandException with EAGAIN if it is an incomplete clone, or ENOENT if it does not exist
     */
    private CephFsDirectory base() {
        return ready(anyBase());
    }

    private CephFsDirectory ready(CephFsDirectory base) {
        SubvolumeClone clone = SubvolumeClone.of(base);
        if (clone != null && !clone.isComplete()) {
            String verb = call.prefix().split(" ", 3)[2];
            throw new CommandException(
                    Errno.EAGAIN,
                    "subvolume '" + name + "' is not ready for operation " + verb
                            + (verb.equals("rm") ? " (use --force to override)" : ""));
        }
        return base;
    }

    private CephFsDirectory anyBase() {
        CephFsDirectory group = tree.groupOrDefault();
        CephFsDirectory base = group == null ? null : group.find(name);
        return orMissing(base, "subvolume '" + name + "' does not exist");
    }

    /** Returns the directory entry of a subvolume's data directory, the one named by a UUID, as of a snapshot. */
    static ReaddirPage.Entry dataIn(CephFsDirectory base, String snapshot) {
        return base.entriesIn(snapshot)
                .filter(e ->
                        e.inode().isDirectory() && DATA.matcher(e.name().utf8()).matches())
                .min(Comparator.comparing(ReaddirPage.Entry::name))
                .orElseThrow(() ->
                        new CommandException(Errno.ENOENT, "snapshot '" + snapshot + "' has no files of a subvolume"));
    }

    static @Nullable String dataName(CephFsDirectory base) {
        return base.directoryNames()
                .filter(DATA.asMatchPredicate())
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static @Nullable CephFsDirectory findData(CephFsDirectory base) {
        String data = dataName(base);
        return data == null ? null : base.find(data);
    }

    private CephFsDirectory data(CephFsDirectory base) {
        CephFsDirectory data = findData(base);
        if (data == null) {
            String state = base.snapshots().isEmpty() ? "does not exist" : "is removed and has only snapshots retained";
            throw new CommandException(Errno.ENOENT, "subvolume '" + name + "' " + state);
        }
        return data;
    }

    private CephFsDirectory data() {
        return data(base());
    }

    private CephFsDirectory completeBase() {
        CephFsDirectory base = base();
        data(base);
        return base;
    }

    private CommandHandlerResult create() {
        CephFsDirectory group = tree.groupForNew();
        CephFsDirectory known = group.find(name);
        CephFsDirectory existing = known == null ? null : findData(ready(known));
        ModeAndOwner owner = tree.wantedOwnership(
                (existing == null ? group : existing).stat().owner());
        if (existing != null) {
            configure(
                    existing,
                    owner,
                    existing.path().substring(existing.path().lastIndexOf('/') + 1),
                    call.flag("namespace_isolated"));
            return VolumeDirectoryTree.DONE;
        }
        CephFsDirectory base = group.make(name, VolumeDirectoryTree.MODE | owner.mode() & ~ModeAndOwner.TYPE);
        try {
            base.setAttribute("ceph.dir.subvolume", "1");
            CephFsDirectory.unless(Errno.ENOENT, () -> base.removeDirectory(Bytes.of(UNFINISHED)));
            String uuid = base.client().newUuid();
            configure(base.make(UNFINISHED, VolumeDirectoryTree.MODE), owner, uuid, true);
            base.rename(UNFINISHED, base, uuid);
        } catch (CommandException r) {
            if (known == null) {
                new SubvolumeTrash(tree.volumes()).add(group, name);
            }
            throw r;
        }
        return VolumeDirectoryTree.DONE;
    }

    /**
     * Applies the command's arguments to a subvolume's data directory.
     *
     * @param isolates true for a new subvolume, whatever the command says, because drivers always send the flag
     */
    private void configure(CephFsDirectory data, ModeAndOwner owner, String uuid, boolean isolates) {
        tree.configure(data, owner, BAD_POOL);
        // Keys name the namespace of an isolated subvolume, so it stays even if Ceph's manager has chosen it.
        if (isolates && !data.stat().layout().namespace().startsWith(Bytes.of(NAMESPACE))) {
            isolate(data, tree.groupName(), name, uuid);
        }
    }

    /**
     * Gives a subvolume its own RADOS namespace. The namespace's name ends with the UUID of the data directory. Ceph
     * omits the UUID, so there the keys of a removed subvolume reach the objects of the next one with that name.
     */
    static void isolate(CephFsDirectory data, String group, String name, String uuid) {
        String prefix = group.equals(VolumeDirectoryTree.NO_GROUP) ? "" : group + "/";
        String full = NAMESPACE + prefix + name + "_" + uuid;
        boolean fits = Bytes.of(full).size() <= NAMESPACE_BYTES_MAX;
        data.setAttribute("ceph.dir.layout.pool_namespace", fits ? full : NAMESPACE + uuid);
    }

    private void remove() {
        CephFsDirectory base = call.flag("force") ? anyBase() : base();
        SubvolumeClone clone = SubvolumeClone.of(base);
        if (clone != null && clone.isWaiting()) {
            throw new CommandException(Errno.EAGAIN, name + " clone in-progress -- please cancel the clone and retry");
        }
        String data = dataName(base);
        if (base.snapshots().isEmpty()) {
            if (data == null && base.entries().anyMatch(entry -> entry.name().get(0) != '.')) {
                throw new CommandException(
                        Errno.ENOTEMPTY, base.path() + " has files, but was not created as a subvolume");
            }
            new SubvolumeTrash(tree.volumes()).add(tree.group(), name);
        } else if (!call.flag("retain_snapshots")) {
            throw new CommandException(Errno.ENOTEMPTY, "subvolume '" + name + "' has snapshots");
        } else {
            if (clone != null) {
                clone.forget(tree.volumes());
            }
            if (data != null) {
                base.removeAttributes(METADATA);
                new SubvolumeTrash(tree.volumes()).addInside(base, data);
            }
        }
    }

    private CommandHandlerResult info() {
        CephFsDirectory base = base();
        boolean retained = dataName(base) == null && !base.snapshots().isEmpty();
        SortedMap<String, Object> info = new TreeMap<>();
        info.put("earmark", "");
        info.put("features", FEATURES);
        info.put("flavor", 2); // the version of Ceph's layout that has a directory for each incarnation
        info.put("type", SubvolumeClone.of(base) == null ? "subvolume" : "clone");
        info.put("state", retained ? "snapshot-retained" : "complete");
        info.put("mon_addrs", tree.volume().monitors());
        if (!retained) {
            CephFsDirectory data = data(base);
            info.putAll(tree.info(data));
            info.put("path", data.path());
            info.put("pool_namespace", data.layout().namespace().utf8());
        }
        return VolumeDirectoryTree.object(info);
    }

    private CommandHandlerResult evict() {
        CephFsDirectory data = data();
        String root = data.client().isServedBySpirula() ? "root_in=" : "client_metadata.root=";
        List<String> filters = List.of("auth_name=" + call.string("auth_id"), root + data.path());
        String json = Json.render(Json.object().put("prefix", "session evict").put("filters", filters), "json")
                .utf8();
        for (MdsInfo daemon : data.client().mdsMap().daemons().values()) {
            CommandHandlerResult outcome =
                    daemon.holdsRank() ? data.client().tell(daemon, json, Bytes.EMPTY) : VolumeDirectoryTree.DONE;
            if (outcome.result() < 0) {
                return outcome.withText("mds." + daemon.name() + " did not evict the clients: " + outcome.text());
            }
        }
        return VolumeDirectoryTree.DONE;
    }

    private InodeStat snapshot(CephFsDirectory base) {
        InodeStat snapshot = base.snapshots().get(Bytes.of(call.string("snap_name")));
        return orMissing(snapshot, "snapshot '" + call.string("snap_name") + "' does not exist");
    }

    private String snapshotMetadata() {
        return snapshotMetadata(call.string("snap_name"));
    }

    /** Returns the prefix of the extended attributes with a snapshot's custom metadata. */
    static String snapshotMetadata(String snapshot) {
        return "user.snapshot." + snapshot + "/";
    }

    private void removeSnapshot() {
        CephFsDirectory base = base();
        if (!pendingClones().isEmpty()) {
            throw new CommandException(Errno.EAGAIN, "snapshot '" + call.string("snap_name") + "' has pending clones");
        }
        base.removeAttributes(snapshotMetadata());
        VolumeDirectoryTree.removeSnapshot(base, call.string("snap_name"));
        if (dataName(base) == null && base.snapshots().isEmpty()) {
            remove();
        }
    }

    private CommandHandlerResult snapshotInfo() {
        CephFsDirectory base = base();
        Instant created = snapshot(base).snapTime();
        FileLayout layout = base.layoutOf(dataIn(base, call.string("snap_name")).inode());
        List<SubvolumeClone> clones = pendingClones();
        SortedMap<String, Object> info = new TreeMap<>();
        info.put(
                "created_at",
                VolumeDirectoryTree.time(created)
                        + String.format(Locale.ROOT, ".%06d", created.get(ChronoField.MICRO_OF_SECOND)));
        info.put("data_pool", tree.pool(layout));
        info.put("has_pending_clones", clones.isEmpty() ? "no" : "yes");
        if (!clones.isEmpty()) {
            info.put("pending_clones", Json.list(clones, clone -> {
                Json named = Json.object().put("name", clone.name());
                return clone.group().equals(VolumeDirectoryTree.NO_GROUP)
                        ? named
                        : named.put("target_group", clone.group());
            }));
        }
        return VolumeDirectoryTree.object(info);
    }

    /** Handles the commands for the custom metadata of a subvolume or of one of its snapshots. */
    private CommandHandlerResult metadata(String verb) {
        CephFsDirectory base = completeBase();
        boolean ofSnapshot = verb.startsWith("snapshot ");
        if (ofSnapshot) {
            snapshot(base);
        }
        String prefix = ofSnapshot ? snapshotMetadata() : METADATA;
        SortedMap<String, String> all = base.attributes(prefix);
        String key = call.string("key_name").toLowerCase(Locale.ROOT);
        if (verb.endsWith(" ls")) {
            return VolumeDirectoryTree.object(all);
        }
        if (verb.endsWith(" set")) {
            base.setAttribute(prefix + key, call.string("value"));
            return VolumeDirectoryTree.DONE;
        }
        String value = orMissing(all.get(key), "key '" + call.string("key_name") + "' does not exist.");
        if (verb.endsWith(" get")) {
            return VolumeDirectoryTree.line(value);
        }
        base.removeAttribute(prefix + key);
        return VolumeDirectoryTree.DONE;
    }
}
