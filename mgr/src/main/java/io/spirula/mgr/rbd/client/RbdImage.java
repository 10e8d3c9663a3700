package io.spirula.mgr.rbd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.mgr.client.RadosCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An rbd image of format 2. Each method reads the image's header anew, because other clients may change it. */
record RbdImage(RbdPoolNamespace pool, String id) {
    /** The snapshot id of the image's head. Ceph: CEPH_NOSNAP. */
    static final long HEAD = -2;

    private static final int SNAPSHOTS_BYTES_MAX = 4 << 20;

    static final long STRIPING = 1 << 1;
    static final long EXCLUSIVE_LOCK = 1 << 2;
    static final long OBJECT_MAP = 1 << 3;
    static final long FAST_DIFF = 1 << 4;
    static final long JOURNALING = 1 << 6;
    static final long DATA_POOL = 1 << 7;
    static final long OPERATIONS = 1 << 8;
    static final long MIGRATING = 1 << 9;
    static final long NON_PRIMARY = 1 << 10;
    static final long DIRTY_CACHE = 1 << 11;
    private static final long KNOWN_FEATURES = (1 << 12) - 1;

    private static final long OPERATION_CLONE_CHILD = 1 << 1;
    private static final long KNOWN_OPERATIONS = (1 << 4) - 1;

    static final long FLAG_OBJECT_MAP_INVALID = 1;
    static final long FLAG_FAST_DIFF_INVALID = 1 << 1;

    /**
     * A snapshot of an rbd image. Ceph: cls::rbd::SnapshotInfo.
     *
     * @param namespace the encoded namespace, which says what the snapshot is for
     * @param children the number of its clone v2 children
     */
    record Snapshot(long id, Bytes namespace, Bytes name, long children) {
        private static final int USER = 0;
        private static final int TRASH = 2;

        private static Snapshot decode(Decoder in) {
            long id = in.u64();
            Bytes namespace = in.structBytes();
            Bytes name = in.name();
            return new Snapshot(id, namespace, name, in.skip(16).u32()); // skips the size and the time
        }

        /**
         * Returns whether the snapshot is no longer needed: a user has deleted it while it had clones, and now its last
         * clone is gone, too.
         */
        boolean isLeftOver() {
            return children == 0 && type() == TRASH;
        }

        boolean isOfUser() {
            return type() == USER;
        }

        /** Returns the type of the snapshot namespace, such as user, trash or mirror. */
        int type() {
            return new Decoder(namespace).struct(1, (in, version) -> in.i32());
        }
    }

    /** The snapshot from which an image was cloned. Ceph: cls::rbd::ParentImageSpec. */
    record Parent(long pool, Bytes namespace, String image, long snapshot) {}

    String header() {
        return "rbd_header." + id;
    }

    String objectMap(long snapshot) {
        return "rbd_object_map." + id + (snapshot == HEAD ? "" : String.format(".%016x", snapshot));
    }

    boolean exists() {
        return hasObject(header());
    }

    boolean hasObject(String name) {
        return RadosCalls.orNull(() -> pool.io().stat(name)) != null;
    }

    Decoder query(String method) {
        return pool.query(header(), method, RbdPoolNamespace.NO_INPUT);
    }

    Decoder query(String method, long snapshot) {
        return pool.query(header(), method, in -> in.u64(snapshot));
    }

    /** Calls a mutating method of the object class {@code rbd} on the image's header object. */
    void change(String method, Consumer<Encoder> input) {
        pool.change(header(), method, input);
    }

    /** Returns the name of the image, or an empty text if it has none. */
    String name() {
        return pool.lookUp(RbdPoolNamespace.DIRECTORY, "dir_get_name", id);
    }

    /** Returns whether the image has at least one of the given rbd feature bits. */
    boolean has(long features) {
        return (query("get_features", HEAD).u64() & features) != 0;
    }

    boolean hasUnknownFeatures() {
        return has(~KNOWN_FEATURES) || (query("op_features_get").u64() & ~KNOWN_OPERATIONS) != 0;
    }

    boolean isMirrored() {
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
        Decoder in = query("get_snapcontext");
        return new SnapContext(in.u64(), in.list(Decoder::u64));
    }

    /** Returns the ids of the snapshots, the oldest first. */
    List<Long> snapshotIds() {
        return snapContext().snaps().reversed();
    }

    /** Returns the snapshots, the oldest first. */
    List<Snapshot> snapshots() {
        List<Snapshot> all = new ArrayList<>();
        long bytes = 0;
        for (long number : snapshotIds()) {
            Snapshot snapshot = snapshot(number);
            if (snapshot != null) {
                bytes += snapshot.name.size() + snapshot.namespace.size();
                all.add(snapshot);
            }
            if (bytes > SNAPSHOTS_BYTES_MAX) {
                throw RadosException.of(Errno.E2BIG, "the list of snapshots is too large");
            }
        }
        return all;
    }

    @Nullable
    Snapshot snapshot(long snapshot) {
        return RadosCalls.orNull(() -> query("snapshot_get", snapshot).struct(1, (in, version) -> Snapshot.decode(in)));
    }

    /** Returns the parent of the image or of any of its snapshots, or null. */
    @Nullable
    Parent parent() {
        Parent parent =
                query("parent_get").struct(1, (in, version) -> new Parent(in.u64(), in.name(), in.string(), in.u64()));
        return parent.pool() < 0 ? null : parent;
    }

    boolean usesParent(long snapshot) {
        return query("parent_overlap_get", snapshot).bool();
    }

    /**
     * Returns whether this image is a clone v2, which its parent's header lists. Clones v1 are listed in
     * {@code rbd_children}.
     */
    boolean isCloneOfVersion2() {
        return (query("op_features_get").u64() & OPERATION_CLONE_CHILD) != 0;
    }

    /**
     * Returns whether the image has a separate data pool. A client can name any pool in an image header, even one for
     * which it has no caps. The header alone therefore does not entitle the manager to modify that pool.
     */
    boolean hasSeparateDataPool() {
        long data = query("get_data_pool").u64();
        return data >= 0 && data != pool.io().poolId();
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

    /** Notifies the clients that have the image open. Ceph: librbd/WatchNotifyTypes.h. */
    NotifyReplies notifyWatchers(int operation, Consumer<Encoder> payload) {
        return notifyWatchers(operation, payload, RbdPoolNamespace.NOTIFY_TIMEOUT);
    }

    NotifyReplies notifyWatchers(int operation, Consumer<Encoder> payload, Duration timeout) {
        return pool.notifyWatchers(header(), 6, out -> payload.accept(out.u32(operation)), timeout);
    }
}
