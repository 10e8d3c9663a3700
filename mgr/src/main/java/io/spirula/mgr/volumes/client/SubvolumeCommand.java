package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.command.Refusal;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.Listing;
import io.spirula.common.message.cephfs.Ownership;
import io.spirula.common.mgrlink.SubvolumePlace;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One command of {@code fs subvolume}. A subvolume is the directory {@code /volumes/GROUP/NAME}, which has the
 * snapshots and the custom metadata. Its files are in the one subdirectory whose name is a UUID. That subdirectory gets
 * its name when it is complete, so the directories alone tell the state; Ceph keeps it in a file {@code .meta}.
 */
record SubvolumeCommand(VolumeTree tree, CommandCall call, String name) {
    private static final Pattern DATA = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final String UNFINISHED = ".new";
    private static final String METADATA = "user.subvolume.";
    private static final List<String> FEATURES =
            List.of("snapshot-clone", "snapshot-autoprotect", "snapshot-retention");
    private static final int PENDING_SHOWN_MAX = 256;
    private static final String BAD_POOL = "invalid pool layout '%s' -- need a valid data pool";

    SubvolumeCommand(VolumeTree tree, CommandCall call) {
        this(tree, call, call.string("sub_name", call.string("clone_name")));
    }

    /**
     * Runs the {@code fs subvolume} command.
     *
     * @param verb the words after {@code fs subvolume}, such as {@code snapshot create}
     */
    Outcome run(String verb) {
        return switch (verb) {
            case "ls" -> VolumeTree.names(subvolumes(tree.groupOrDefault()));
            case "exist" -> VolumeTree.line((subvolumes(tree.findGroup()).isEmpty() ? "no " : "") + "subvolume exists");
            case "create" -> create();
            case "rm" -> tree.removing(this::remove);
            case "getpath" -> VolumeTree.line(data().path());
            case "info" -> info();
            case "resize" -> tree.resize(data(), "subvolume");
            case "pin" -> tree.pin(completeBase());
            case "evict" -> evict();
            case "snapshot ls" -> VolumeTree.snapshotNames(base());
            case "snapshot create" -> {
                Directory base = completeBase();
                Directory.unless(Errno.EEXIST, () -> base.makeSnapshot(call.string("snap_name")));
                yield VolumeTree.DONE;
            }
            case "snapshot rm" -> tree.removing(this::removeSnapshot);
            case "snapshot info" -> snapshotInfo();
            case "snapshot getpath" -> {
                Directory base = base();
                String snapshot = call.string("snap_name");
                snapshot(base);
                yield VolumeTree.line(base.path() + "/.snap/" + snapshot + "/"
                        + dataIn(base, snapshot).name().utf8());
            }
            case "snapshot protect", "snapshot unprotect" -> {
                base();
                yield Outcome.text("Deprecation warning: '" + verb
                        + "' call is deprecated and will be removed in a future release");
            }
            case "snapshot clone" -> beginClone();
            case "metadata rm", "snapshot metadata rm" -> tree.removing(() -> metadata(verb));
            default -> metadata(verb);
        };
    }

    /** Handles the commands of {@code fs clone}. */
    Outcome clone(String verb) {
        Clone clone = Clone.of(anyBase());
        if (clone == null) {
            throw new Refusal(
                    Errno.EOPNOTSUPP,
                    "operation 'clone-" + verb + "' is not allowed on subvolume '" + name + "' of type subvolume");
        }
        if (verb.equals("cancel")) {
            clone.cancel();
            return VolumeTree.DONE;
        }
        return VolumeTree.object(new TreeMap<>(Map.of("status", clone.status(call.string("vol_name")))));
    }

    private Outcome beginClone() {
        Directory base = anyBase();
        snapshot(base);
        VolumeTree targets = tree.ofTarget();
        Directory group = targets.groupForNew();
        String target = call.string("target_sub_name");
        Directory known = group.find(target);
        if (known != null && (Clone.of(known) != null || dataName(known) != null)) {
            throw new Refusal(Errno.EEXIST, "subvolume '" + target + "' exists");
        }
        String pool = call.string("pool_layout");
        if (!pool.isEmpty() && !tree.isDataPool(pool)) {
            throw new Refusal(Errno.EINVAL, BAD_POOL.replace("%s", pool));
        }
        Directory made = group.make(target, VolumeTree.MODE);
        made.setAttribute("ceph.dir.subvolume", "1");
        Clone.begin(tree.volumes(), made, source(), pool);
        return VolumeTree.DONE;
    }

    private Clone.Source source() {
        return new Clone.Source(tree.groupName(), name, call.string("snap_name"));
    }

    private List<Clone> pendingClones() {
        return Clone.waiting(tree.volumes(), source()::equals, PENDING_SHOWN_MAX);
    }

    SubvolumePlace place() {
        Directory data = data();
        return new SubvolumePlace(
                data.path(), tree.pool(data.layout()), data.layout().namespace().utf8());
    }

    private static List<String> subvolumes(@Nullable Directory group) {
        return group == null ? List.of() : group.directories();
    }

    /**
     * Returns the subvolume's base directory.
     *
     * @throws Refusal with EAGAIN if it is an incomplete clone, or ENOENT if it does not exist
     */
    private Directory base() {
        return ready(anyBase());
    }

    private Directory ready(Directory base) {
        Clone clone = Clone.of(base);
        if (clone != null && !clone.isComplete()) {
            String verb = call.prefix().split(" ", 3)[2];
            throw new Refusal(
                    Errno.EAGAIN,
                    "subvolume '" + name + "' is not ready for operation " + verb
                            + (verb.equals("rm") ? " (use --force to override)" : ""));
        }
        return base;
    }

    private Directory anyBase() {
        Directory group = tree.groupOrDefault();
        Directory base = group == null ? null : group.find(name);
        return Directory.found(base, "subvolume '" + name + "' does not exist");
    }

    /** Returns the directory entry of a subvolume's data directory, the one named by a UUID, as of a snapshot. */
    static Listing.Entry dataIn(Directory base, String snapshot) {
        return base.entriesIn(snapshot)
                .filter(e ->
                        e.inode().isDirectory() && DATA.matcher(e.name().utf8()).matches())
                .min(Comparator.comparing(Listing.Entry::name))
                .orElseThrow(
                        () -> new Refusal(Errno.ENOENT, "snapshot '" + snapshot + "' has no files of a subvolume"));
    }

    static @Nullable String dataName(Directory base) {
        return base.directoryNames()
                .filter(DATA.asMatchPredicate())
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static @Nullable Directory findData(Directory base) {
        String data = dataName(base);
        return data == null ? null : base.find(data);
    }

    private Directory data(Directory base) {
        Directory data = findData(base);
        if (data == null) {
            String state = base.snapshots().isEmpty() ? "does not exist" : "is removed and has only snapshots retained";
            throw new Refusal(Errno.ENOENT, "subvolume '" + name + "' " + state);
        }
        return data;
    }

    private Directory data() {
        return data(base());
    }

    private Directory completeBase() {
        Directory base = base();
        data(base);
        return base;
    }

    private Outcome create() {
        Directory group = tree.groupForNew();
        Directory known = group.find(name);
        Directory existing = known == null ? null : findData(ready(known));
        Ownership owner = tree.wantedOwnership(
                (existing == null ? group : existing).stat().owner());
        if (existing != null) {
            configure(existing, owner);
            return VolumeTree.DONE;
        }
        Directory base = group.make(name, VolumeTree.MODE | owner.mode() & ~Ownership.TYPE);
        try {
            base.setAttribute("ceph.dir.subvolume", "1");
            Directory.unless(Errno.ENOENT, () -> base.removeDirectory(Bytes.of(UNFINISHED)));
            configure(base.make(UNFINISHED, VolumeTree.MODE), owner);
            base.rename(UNFINISHED, base, UUID.randomUUID().toString());
        } catch (Refusal r) {
            if (known == null) {
                new Trash(tree.volumes()).add(group, name);
            }
            throw r;
        }
        return VolumeTree.DONE;
    }

    private void configure(Directory data, Ownership owner) {
        tree.configure(data, owner, BAD_POOL);
        if (call.flag("namespace_isolated")) {
            isolate(data, tree.groupName(), name);
        }
    }

    /**
     * Gives a subvolume its own RADOS namespace. The name includes the subvolume group; Ceph omits it, so that
     * subvolumes of the same name share a namespace there.
     */
    static void isolate(Directory data, String group, String name) {
        String prefix = group.equals(VolumeTree.NO_GROUP) ? "" : group + "/";
        data.setAttribute("ceph.dir.layout.pool_namespace", "fsvolumens_" + prefix + name);
    }

    private void remove() {
        Directory base = call.flag("force") ? anyBase() : base();
        Clone clone = Clone.of(base);
        if (clone != null && clone.isWaiting()) {
            throw new Refusal(Errno.EAGAIN, name + " clone in-progress -- please cancel the clone and retry");
        }
        String data = dataName(base);
        if (base.snapshots().isEmpty()) {
            if (data == null && base.entries().anyMatch(entry -> entry.name().get(0) != '.')) {
                throw new Refusal(Errno.ENOTEMPTY, base.path() + " has files, but was not created as a subvolume");
            }
            new Trash(tree.volumes()).add(tree.group(), name);
        } else if (!call.flag("retain_snapshots")) {
            throw new Refusal(Errno.ENOTEMPTY, "subvolume '" + name + "' has snapshots");
        } else {
            if (clone != null) {
                clone.forget(tree.volumes());
            }
            if (data != null) {
                base.removeAttributes(METADATA);
                new Trash(tree.volumes()).addInside(base, data);
            }
        }
    }

    private Outcome info() {
        Directory base = base();
        boolean retained = dataName(base) == null && !base.snapshots().isEmpty();
        SortedMap<String, Object> info = new TreeMap<>();
        info.put("earmark", "");
        info.put("features", FEATURES);
        info.put("flavor", 2); // the version of Ceph's layout that has a directory for each incarnation
        info.put("type", Clone.of(base) == null ? "subvolume" : "clone");
        info.put("state", retained ? "snapshot-retained" : "complete");
        info.put("mon_addrs", tree.volume().monitors());
        if (!retained) {
            Directory data = data(base);
            info.putAll(tree.info(data));
            info.put("path", data.path());
            info.put("pool_namespace", data.layout().namespace().utf8());
        }
        return VolumeTree.object(info);
    }

    private Outcome evict() {
        Directory data = data();
        String root = data.client().isServedBySpirula() ? "root_in=" : "client_metadata.root=";
        List<String> filters = List.of("auth_name=" + call.string("auth_id"), root + data.path());
        String json = Json.render(Json.object().put("prefix", "session evict").put("filters", filters), "json")
                .utf8();
        for (MdsInfo daemon : data.client().mdsMap().daemons().values()) {
            Outcome outcome = daemon.holdsRank() ? data.client().tell(daemon, json, Bytes.EMPTY) : VolumeTree.DONE;
            if (outcome.result() < 0) {
                return outcome.withText("mds." + daemon.name() + " did not evict the clients: " + outcome.text());
            }
        }
        return VolumeTree.DONE;
    }

    private InodeStat snapshot(Directory base) {
        InodeStat snapshot = base.snapshots().get(Bytes.of(call.string("snap_name")));
        return Directory.found(snapshot, "snapshot '" + call.string("snap_name") + "' does not exist");
    }

    private String snapshotMetadata() {
        return "user.snapshot." + call.string("snap_name") + "/";
    }

    private void removeSnapshot() {
        Directory base = base();
        if (!pendingClones().isEmpty()) {
            throw new Refusal(Errno.EAGAIN, "snapshot '" + call.string("snap_name") + "' has pending clones");
        }
        base.removeAttributes(snapshotMetadata());
        VolumeTree.removeSnapshot(base, call.string("snap_name"));
        if (dataName(base) == null && base.snapshots().isEmpty()) {
            remove();
        }
    }

    private Outcome snapshotInfo() {
        Directory base = base();
        Instant created = snapshot(base).snapTime();
        FileLayout layout = base.layoutOf(dataIn(base, call.string("snap_name")).inode());
        List<Clone> clones = pendingClones();
        SortedMap<String, Object> info = new TreeMap<>();
        info.put(
                "created_at",
                VolumeTree.time(created)
                        + String.format(Locale.ROOT, ".%06d", created.get(ChronoField.MICRO_OF_SECOND)));
        info.put("data_pool", tree.pool(layout));
        info.put("has_pending_clones", clones.isEmpty() ? "no" : "yes");
        if (!clones.isEmpty()) {
            info.put("pending_clones", Json.list(clones, clone -> {
                Json named = Json.object().put("name", clone.name());
                return clone.group().equals(VolumeTree.NO_GROUP) ? named : named.put("target_group", clone.group());
            }));
        }
        return VolumeTree.object(info);
    }

    /** Handles the commands for the custom metadata of a subvolume or of one of its snapshots. */
    private Outcome metadata(String verb) {
        Directory base = completeBase();
        boolean ofSnapshot = verb.startsWith("snapshot ");
        if (ofSnapshot) {
            snapshot(base);
        }
        String prefix = ofSnapshot ? snapshotMetadata() : METADATA;
        SortedMap<String, String> all = base.attributes(prefix);
        String key = call.string("key_name").toLowerCase(Locale.ROOT);
        if (verb.endsWith(" ls")) {
            return VolumeTree.object(all);
        }
        if (verb.endsWith(" set")) {
            base.setAttribute(prefix + key, call.string("value"));
            return VolumeTree.DONE;
        }
        String value = Directory.found(all.get(key), "key '" + call.string("key_name") + "' does not exist.");
        if (verb.endsWith(" get")) {
            return VolumeTree.line(value);
        }
        base.removeAttribute(prefix + key);
        return VolumeTree.DONE;
    }
}
