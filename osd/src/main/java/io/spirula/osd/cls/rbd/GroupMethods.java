package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.Methods.change;
import static io.spirula.osd.cls.Methods.query;
import static io.spirula.osd.cls.Methods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.Omap;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The cls_rbd methods for rbd groups. A group's header lists its images and snapshots, and an image's header names its
 * group.
 */
final class GroupMethods {
    private static final String GROUP = "rbd_group_ref";
    private static final String SNAPSHOT = "snapshot_";

    /** The prefix of the omap keys with each group snapshot's creation order, by which Ceph 20 lists the snapshots. */
    private static final String SNAPSHOT_ORDER = "snap_order_";

    private static final String LAST_ORDER = "snap_max_order";

    private GroupMethods() {}

    /** The group of an image. Ceph: cls::rbd::GroupSpec. */
    private record Group(long pool, Bytes id) {
        static final Group NONE = new Group(-1, Bytes.EMPTY);

        static final Codec<Group> CODEC = Codec.struct(
                1, 1, (group, out) -> out.u64(group.pool).bytes(group.id), in -> new Group(in.u64(), in.name()));
    }

    static List<ClassMethod> methods() {
        return List.of(
                change("group_image_set", GroupMethods::setImage),
                change("group_image_remove", (object, in) -> Omap.remove(object, key(in.get(GroupImage.CODEC)))),
                query("group_image_list", GroupMethods::listImages),
                change("image_group_add", GroupMethods::setGroup),
                change("image_group_remove", GroupMethods::removeGroup),
                query("image_group_get", GroupMethods::getGroup),
                change("group_snap_set", GroupMethods::setSnapshot),
                change("group_snap_remove", GroupMethods::removeSnapshot),
                query("group_snap_get_by_id", GroupMethods::getSnapshot),
                query("group_snap_list", GroupMethods::listSnapshots),
                query("group_snap_list_order", GroupMethods::listSnapshotOrder));
    }

    private static Bytes key(GroupImage image) {
        Bytes name = image.name();
        return name.isEmpty() ? name : Omap.key(GroupImage.PREFIX, name);
    }

    /**
     * Implements {@code group_image_set}: stores an image's link state in the group header, either attached or
     * incomplete (being added or removed).
     */
    private static void setImage(ClassContext object, Decoder in) {
        record Status(GroupImage image, int state) {}
        Status status = in.struct(1, (body, version) -> new Status(body.get(GroupImage.CODEC), body.u8()));
        Omap.put(object, key(status.image), Omap.U8, status.state);
    }

    private static void listImages(ClassContext object, Decoder in, Encoder out) {
        Omap.Listing listing = new Omap.Listing(in.get(GroupImage.CODEC).name(), in.u64());
        SortedMap<Bytes, Integer> states = listing.read(object, GroupImage.PREFIX, Omap.U8);
        out.u32(states.size());
        states.forEach((name, state) -> out.struct(
                1, 1, o -> o.put(GroupImage.CODEC, GroupImage.ofName(name)).u8(state)));
    }

    /** Returns an image's group, or null. Throws MalformedInput. */
    private static @Nullable Group group(ClassContext object) {
        Bytes stored = Omap.raw(object, Bytes.of(GROUP));
        return stored == null ? null : Group.CODEC.fromBytes(stored);
    }

    private static void setGroup(ClassContext object, Decoder in) {
        Group group = in.get(Group.CODEC);
        Group old = group(object);
        require(old == null || old.equals(group), Errno.EEXIST);
        if (old == null) {
            ImageFeatures.setOperations(object, ImageFeatures.GROUP, ImageFeatures.GROUP);
            Omap.put(object, GROUP, Group.CODEC, group);
        }
    }

    private static void removeGroup(ClassContext object, Decoder in) {
        Group group = in.get(Group.CODEC);
        Group old = group(object);
        require(old != null, Errno.ENOENT);
        require(group.equals(old), Errno.EBADF);
        Omap.remove(object, Bytes.of(GROUP));
        ImageFeatures.setOperations(object, 0, ImageFeatures.GROUP);
    }

    private static void getGroup(ClassContext object, Decoder in, Encoder out) {
        Group group = group(object);
        out.put(Group.CODEC, group == null ? Group.NONE : group);
    }

    private static void setSnapshot(ClassContext object, Decoder in) {
        GroupSnapshot snapshot = in.get(GroupSnapshot.CODEC);
        require(!snapshot.name().isEmpty() && !snapshot.id().isEmpty(), Errno.EINVAL);
        boolean sameName = Omap.values(object, SNAPSHOT, GroupSnapshot.CODEC)
                .anyMatch(other ->
                        other.name().equals(snapshot.name()) && !other.id().equals(snapshot.id()));
        require(!sameName, Errno.EEXIST);
        Bytes key = Omap.key(SNAPSHOT, snapshot.id());
        if (snapshot.state() == GroupSnapshot.INCOMPLETE) {
            Bytes orderKey = Omap.key(SNAPSHOT_ORDER, snapshot.id());
            require(Omap.raw(object, key) == null && Omap.raw(object, orderKey) == null, Errno.EEXIST);
            long order = Omap.getOr(object, LAST_ORDER, Omap.U64, 0L) + 1;
            Omap.put(object, LAST_ORDER, Omap.U64, order);
            Omap.put(object, orderKey, Omap.U64, order);
        }
        Omap.put(object, key, GroupSnapshot.CODEC, snapshot);
    }

    private static void removeSnapshot(ClassContext object, Decoder in) {
        Bytes id = in.name();
        object.removeOmap(List.of(Omap.key(SNAPSHOT, id), Omap.key(SNAPSHOT_ORDER, id)));
    }

    private static void listSnapshotOrder(ClassContext object, Decoder in, Encoder out) {
        Omap.encode(Omap.Listing.decode(in).read(object, SNAPSHOT_ORDER, Omap.U64), Omap.U64, out);
    }

    private static void getSnapshot(ClassContext object, Decoder in, Encoder out) {
        Bytes key = Omap.key(SNAPSHOT, in.bytes());
        out.put(GroupSnapshot.CODEC, Omap.get(object, key, GroupSnapshot.CODEC));
    }

    private static void listSnapshots(ClassContext object, Decoder in, Encoder out) {
        Omap.Listing listing = new Omap.Listing(in.get(GroupSnapshot.CODEC).id(), in.u64());
        out.list(listing.read(object, SNAPSHOT, GroupSnapshot.CODEC).values(), GroupSnapshot.CODEC::encode);
    }
}
