package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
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
    private record GroupSpec(long pool, Bytes id) {
        static final GroupSpec NONE = new GroupSpec(-1, Bytes.EMPTY);

        static final Codec<GroupSpec> CODEC = Codec.struct(
                1, 1, (group, out) -> out.u64(group.pool).bytes(group.id), in -> new GroupSpec(in.u64(), in.name()));
    }

    static List<ClassMethod> methods() {
        return List.of(
                change("group_image_set", GroupMethods::setImage),
                change("group_image_remove", (object, in) -> OmapAccess.remove(object, key(in.get(GroupImage.CODEC)))),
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
        return name.isEmpty() ? name : OmapAccess.key(GroupImage.PREFIX, name);
    }

    /**
     * Implements {@code group_image_set}: stores an image's link state in the group header, either attached or
     * incomplete (being added or removed).
     */
    private static void setImage(ClassMethodContext object, Decoder in) {
        record Status(GroupImage image, int state) {}
        Status status = in.struct(1, (body, version) -> new Status(body.get(GroupImage.CODEC), body.u8()));
        OmapAccess.put(object, key(status.image), OmapAccess.U8, status.state);
    }

    private static void listImages(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.ListRequest listing =
                new OmapAccess.ListRequest(in.get(GroupImage.CODEC).name(), in.u64());
        SortedMap<Bytes, Integer> states = listing.read(object, GroupImage.PREFIX, OmapAccess.U8);
        out.u32(states.size());
        states.forEach((name, state) -> out.struct(
                1, 1, o -> o.put(GroupImage.CODEC, GroupImage.ofName(name)).u8(state)));
    }

    /**
     * Returns the rbd group that an image belongs to, or null if there is none.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the stored value is malformed
     */
    private static @Nullable GroupSpec group(ClassMethodContext object) {
        Bytes stored = OmapAccess.raw(object, Bytes.of(GROUP));
        return stored == null ? null : GroupSpec.CODEC.fromBytes(stored);
    }

    private static void setGroup(ClassMethodContext object, Decoder in) {
        GroupSpec group = in.get(GroupSpec.CODEC);
        GroupSpec old = group(object);
        require(old == null || old.equals(group), Errno.EEXIST);
        if (old == null) {
            ImageFeatures.setOperations(object, FeatureBits.GROUP, FeatureBits.GROUP);
            OmapAccess.put(object, GROUP, GroupSpec.CODEC, group);
        }
    }

    private static void removeGroup(ClassMethodContext object, Decoder in) {
        GroupSpec group = in.get(GroupSpec.CODEC);
        GroupSpec old = group(object);
        require(old != null, Errno.ENOENT);
        require(group.equals(old), Errno.EBADF);
        OmapAccess.remove(object, Bytes.of(GROUP));
        ImageFeatures.setOperations(object, 0, FeatureBits.GROUP);
    }

    private static void getGroup(ClassMethodContext object, Decoder in, Encoder out) {
        GroupSpec group = group(object);
        out.put(GroupSpec.CODEC, group == null ? GroupSpec.NONE : group);
    }

    private static void setSnapshot(ClassMethodContext object, Decoder in) {
        GroupSnapshot snapshot = in.get(GroupSnapshot.CODEC);
        require(!snapshot.name().isEmpty() && !snapshot.id().isEmpty(), Errno.EINVAL);
        boolean sameName = OmapAccess.values(object, SNAPSHOT, GroupSnapshot.CODEC)
                .anyMatch(other ->
                        other.name().equals(snapshot.name()) && !other.id().equals(snapshot.id()));
        require(!sameName, Errno.EEXIST);
        Bytes key = OmapAccess.key(SNAPSHOT, snapshot.id());
        if (snapshot.state() == GroupSnapshot.INCOMPLETE) {
            Bytes orderKey = OmapAccess.key(SNAPSHOT_ORDER, snapshot.id());
            require(OmapAccess.raw(object, key) == null && OmapAccess.raw(object, orderKey) == null, Errno.EEXIST);
            long order = OmapAccess.getOr(object, LAST_ORDER, OmapAccess.U64, 0L) + 1;
            OmapAccess.put(object, LAST_ORDER, OmapAccess.U64, order);
            OmapAccess.put(object, orderKey, OmapAccess.U64, order);
        }
        OmapAccess.put(object, key, GroupSnapshot.CODEC, snapshot);
    }

    private static void removeSnapshot(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        object.removeOmap(List.of(OmapAccess.key(SNAPSHOT, id), OmapAccess.key(SNAPSHOT_ORDER, id)));
    }

    private static void listSnapshotOrder(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.encode(
                OmapAccess.ListRequest.decode(in).read(object, SNAPSHOT_ORDER, OmapAccess.U64), OmapAccess.U64, out);
    }

    private static void getSnapshot(ClassMethodContext object, Decoder in, Encoder out) {
        Bytes key = OmapAccess.key(SNAPSHOT, in.bytes());
        out.put(GroupSnapshot.CODEC, OmapAccess.get(object, key, GroupSnapshot.CODEC));
    }

    private static void listSnapshots(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.ListRequest listing =
                new OmapAccess.ListRequest(in.get(GroupSnapshot.CODEC).id(), in.u64());
        out.list(listing.read(object, SNAPSHOT, GroupSnapshot.CODEC).values(), GroupSnapshot.CODEC::encode);
    }
}
