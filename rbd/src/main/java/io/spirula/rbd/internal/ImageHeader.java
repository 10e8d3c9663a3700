package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.rbd.ChildImage;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.librados.internal.RadosCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The header of an rbd image of format 2. Each method reads it anew, because other clients may change it. */
public record ImageHeader(RbdPoolNamespace pool, String id) {
    /** The snapshot id of the image's head. Ceph: CEPH_NOSNAP. */
    public static final long HEAD = SnapshotDescription.HEAD;

    /** The name of the lock on a header or an object map. Ceph: RBD_LOCK_NAME. */
    public static final String LOCK = "rbd_lock";

    private static final int SNAPSHOTS_BYTES_MAX = 4 << 20;
    private static final int METADATA_A_PAGE = 64;
    private static final long METADATA_BYTES_MAX = 16 << 20;

    static final long FLAG_OBJECT_MAP_INVALID = 1;
    static final long FLAG_FAST_DIFF_INVALID = 1 << 1;

    ChildImage asChild() {
        return new ChildImage(pool.io().poolId(), pool.io().namespace(), Bytes.of(id));
    }

    /** Returns the clones v2 of a snapshot. */
    public List<ChildImage> children(long snapshot) {
        Decoder all = pool.find(header(), "children_list", in -> in.u64(snapshot));
        return all == null ? List.of() : all.list(ChildImage.CODEC::decode);
    }

    /** Returns the image as messages show it: by its name, or else by its id. */
    public String describe() {
        String name = name();
        return "image '" + (name.isEmpty() ? id : name) + "'";
    }

    /** Returns a snapshot that a user has taken. Fails with ENOENT if there is none of that name. */
    public SnapshotDescription userSnapshot(String name) {
        return snapshots().stream()
                .filter(snapshot -> snapshot.isOfUser() && snapshot.name().equals(Bytes.of(name)))
                .findFirst()
                .orElseThrow(() -> RadosException.of(Errno.ENOENT, describe() + " has no snapshot '" + name + "'"));
    }

    public String header() {
        return "rbd_header." + id;
    }

    String objectMap(long snapshot) {
        return "rbd_object_map." + id + (snapshot == HEAD ? "" : String.format(".%016x", snapshot));
    }

    public boolean exists() {
        return hasObject(header());
    }

    public boolean hasObject(String name) {
        return RadosCalls.orNull(() -> pool.io().stat(name)) != null;
    }

    public Decoder query(String method) {
        return pool.query(header(), method, RbdPoolNamespace.NO_INPUT);
    }

    public Decoder query(String method, long snapshot) {
        return pool.query(header(), method, in -> in.u64(snapshot));
    }

    /** Calls a mutating method of the object class {@code rbd} on the image's header object. */
    public void change(String method, Consumer<Encoder> input) {
        pool.change(header(), method, input);
    }

    /** Returns the name of the image, or an empty text if it has none. */
    public String name() {
        return pool.lookUp(RbdPoolNamespace.DIRECTORY, "dir_get_name", id);
    }

    /** Returns whether the image has at least one of the given rbd feature bits. */
    public boolean has(long features) {
        return (query("get_features", HEAD).u64() & features) != 0;
    }

    boolean hasUnknownFeatures() {
        return has(~FeatureBits.ALL) || (query("op_features_get").u64() & ~FeatureBits.ALL_OPERATIONS) != 0;
    }

    /** Returns the image's entry in the trash, or null if it is not there. */
    public @Nullable TrashEntry trashEntry() {
        Decoder entry = pool.find(TrashEntry.OBJECT, "trash_get", in -> in.string(id));
        return entry == null ? null : entry.get(TrashEntry.CODEC);
    }

    public boolean isMirrored() {
        return pool.find("rbd_mirroring", "mirror_image_get", in -> in.string(id)) != null;
    }

    boolean isInGroup() {
        return query("image_group_get").struct(1, (in, version) -> in.u64()) != -1;
    }

    boolean hasValidObjectMap(long snapshot) {
        return (query("get_flags", snapshot).u64() & FLAG_OBJECT_MAP_INVALID) == 0;
    }

    void invalidateObjectMap(long snapshot) {
        long invalid = FLAG_OBJECT_MAP_INVALID | FLAG_FAST_DIFF_INVALID;
        change("set_flags", in -> in.u64(invalid).u64(invalid).u64(snapshot));
    }

    SnapContext snapContext() {
        return query("get_snapcontext").get(SnapContext.CODEC);
    }

    /** Returns the ids of the snapshots, the oldest first. */
    public List<Long> snapshotIds() {
        return snapContext().snaps().reversed();
    }

    /** Returns the snapshots, the oldest first. */
    public List<SnapshotDescription> snapshots() {
        List<SnapshotDescription> all = new ArrayList<>();
        long bytes = 0;
        for (long number : snapshotIds()) {
            SnapshotDescription snapshot = snapshot(number);
            if (snapshot != null) {
                bytes += snapshot.name().size() + snapshot.namespace().size();
                all.add(snapshot);
            }
            if (bytes > SNAPSHOTS_BYTES_MAX) {
                throw RadosException.of(Errno.E2BIG, "the list of snapshots is too large");
            }
        }
        return all;
    }

    public @Nullable SnapshotDescription snapshot(long snapshot) {
        return RadosCalls.orNull(() -> query("snapshot_get", snapshot).get(SnapshotDescription.CODEC));
    }

    /** Returns the parent of the image or of any of its snapshots, or null. */
    public @Nullable ParentSnapshotSpec parent() {
        ParentSnapshotSpec parent = ParentSnapshotSpec.CODEC.decode(query("parent_get"));
        return parent.pool() < 0 ? null : parent;
    }

    public boolean usesParent(long snapshot) {
        return query("parent_overlap_get", snapshot).bool();
    }

    /**
     * Returns whether this image is a clone v2, which its parent's header lists. Clones v1 are listed in
     * {@code rbd_children}.
     */
    boolean isCloneOfVersion2() {
        return (query("op_features_get").u64() & FeatureBits.CLONE_CHILD) != 0;
    }

    /**
     * Returns whether the manager must leave the snapshots in the image's data pool alone. A client can name any pool
     * in an image header, even one for which it has no caps.
     */
    public boolean hasForeignDataPool() {
        RbdPoolNamespace data = dataPool();
        return data != null && !pool.mayUse(data.io());
    }

    /** Returns the object name prefix that librbd uses for this image in a separate data pool. */
    String dataPoolPrefix() {
        return "rbd_data." + pool.io().poolId() + "." + id + ".";
    }

    /** Returns the pool with the image's data, or null if it has been deleted. */
    @Nullable
    RbdPoolNamespace dataPool() {
        long data = query("get_data_pool").u64();
        return data < 0 ? pool : pool.other(data, pool.io().namespace());
    }

    /**
     * Returns the pool with the image's data. Fails with ENODEV if it has been deleted, and for the manager with
     * EOPNOTSUPP if it is {@linkplain #hasForeignDataPool foreign}.
     */
    RbdPoolNamespace existingDataPool() {
        RbdPoolNamespace data = dataPool();
        if (data == null) {
            throw RadosException.of(Errno.ENODEV, "the data pool of " + describe() + " does not exist");
        }
        if (!pool.mayUse(data.io())) {
            throw RadosException.of(
                    Errno.EOPNOTSUPP,
                    "not all writers of its pool may use its data pool '"
                            + data.io().poolName() + "'");
        }
        return data;
    }

    /** Notifies the clients that have the image open. Ceph: librbd/WatchNotifyTypes.h. */
    NotifyReplies notifyWatchers(int operation, Consumer<Encoder> payload) {
        return notifyWatchers(operation, payload, RbdPoolNamespace.NOTIFY_TIMEOUT);
    }

    NotifyReplies notifyWatchers(int operation, Consumer<Encoder> payload, Duration timeout) {
        return pool.notifyWatchers(header(), 6, out -> payload.accept(out.u32(operation)), timeout);
    }

    /** Returns the image's metadata without the keys that are librbd's own. */
    public Map<Bytes, Bytes> metadata() {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        long bytes = 0;
        for (boolean more = true; more; ) {
            Decoder page = pool.query(
                    header(),
                    "metadata_list",
                    in -> in.bytes(all.isEmpty() ? Bytes.EMPTY : all.lastKey()).u64(METADATA_A_PAGE));
            bytes += page.remaining();
            if (bytes > METADATA_BYTES_MAX) {
                throw RadosException.of(Errno.E2BIG, "it has more than 16 MiB of metadata");
            }
            Map<Bytes, Bytes> pairs = page.map(Decoder::name, Decoder::bytes);
            all.putAll(pairs);
            more = pairs.size() == METADATA_A_PAGE;
        }
        all.keySet().removeIf(key -> key.startsWith(Bytes.of(".rbd")));
        return all;
    }
}
