package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethod.Flag.PROMOTE;
import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;
import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.MirrorImage;
import io.spirula.common.rbd.SnapshotNamespace;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.OmapAccess;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** The cls_rbd methods for the lists of mirrored images and of rbd-mirror instances. */
final class MirrorImageMethods {
    static final String IMAGE = "image_";
    private static final String GLOBAL = "global_";
    private static final String INSTANCE = "instance_";
    private static final String ASSIGNMENT = "image_map_";

    private MirrorImageMethods() {}

    /** The assignment of an image to the rbd-mirror instance that replicates it. Ceph: cls::rbd::MirrorImageMap. */
    private record InstanceAssignment(Bytes instance, Instant time, Bytes data) {
        static final Codec<InstanceAssignment> CODEC = Codec.struct(
                1,
                1,
                (a, out) -> out.bytes(a.instance).time(a.time).bytes(a.data),
                in -> new InstanceAssignment(in.name(), in.time(), in.name()));
    }

    static List<ClassMethod> methods() {
        return List.of(
                query("mirror_image_list", MirrorImageMethods::list),
                query(
                        "mirror_image_get_image_id",
                        (object, in, out) -> out.bytes(
                                OmapAccess.get(object, OmapAccess.key(GLOBAL, in.bytes()), OmapAccess.STRING))),
                query("mirror_image_get", (object, in, out) -> out.put(MirrorImage.CODEC, get(object, in.bytes()))),
                change("mirror_image_set", MirrorImageMethods::set),
                change("mirror_image_remove", MirrorImageMethods::remove),
                change("mirror_image_snapshot_unlink_peer", MirrorImageMethods::unlinkPeer),
                change("mirror_image_snapshot_set_copy_progress", MirrorImageMethods::setProgress),
                query("mirror_instances_list", MirrorImageMethods::listInstances),
                change(
                        "mirror_instances_add",
                        Set.of(READ, WRITE, PROMOTE),
                        (object, in) -> OmapAccess.putRaw(object, OmapAccess.key(INSTANCE, in.name()), Bytes.EMPTY)),
                change(
                        "mirror_instances_remove",
                        (object, in) -> OmapAccess.remove(object, OmapAccess.key(INSTANCE, in.name()))),
                query("mirror_image_map_list", MirrorImageMethods::listAssignments),
                change("mirror_image_map_update", Set.of(WRITE), MirrorImageMethods::assign),
                change(
                        "mirror_image_map_remove",
                        Set.of(WRITE),
                        (object, in) -> OmapAccess.removeAny(object, OmapAccess.key(ASSIGNMENT, in.name()))));
    }

    private static MirrorImage get(ClassMethodContext object, Bytes id) {
        return OmapAccess.get(object, OmapAccess.key(IMAGE, id), MirrorImage.CODEC);
    }

    /** Returns whether an image with a global id is mirrored now. */
    static boolean isEnabled(ClassMethodContext object, Bytes globalId) {
        Bytes id = OmapAccess.find(object, OmapAccess.key(GLOBAL, globalId), OmapAccess.STRING);
        MirrorImage image = id == null ? null : OmapAccess.find(object, OmapAccess.key(IMAGE, id), MirrorImage.CODEC);
        return image != null && image.state() == MirrorImage.ENABLED;
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        out.map(
                OmapAccess.ListRequest.decode(in).read(object, IMAGE, MirrorImage.CODEC),
                (id, o) -> o.bytes(id),
                (image, o) -> o.bytes(image.globalId()));
    }

    private static void set(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        MirrorImage image = in.get(MirrorImage.CODEC);
        Bytes globalKey = OmapAccess.key(GLOBAL, image.globalId());
        MirrorImage old = OmapAccess.find(object, OmapAccess.key(IMAGE, id), MirrorImage.CODEC);
        if (old == null) {
            require(OmapAccess.find(object, globalKey, OmapAccess.STRING) == null, Errno.EEXIST);
            require(image.state() != MirrorImage.DISABLING, Errno.ENOENT); // Another client has disabled it already.
        } else {
            require(old.globalId().equals(image.globalId()), Errno.EINVAL);
        }
        OmapAccess.put(object, OmapAccess.key(IMAGE, id), MirrorImage.CODEC, image);
        OmapAccess.put(object, globalKey, OmapAccess.STRING, id);
    }

    private static void remove(ClassMethodContext object, Decoder in) {
        Bytes id = in.name();
        MirrorImage image = get(object, id);
        require(image.state() == MirrorImage.DISABLING, Errno.EBUSY);
        MirrorStatusMethods.remove(object, image.globalId());
        object.removeOmap(List.of(OmapAccess.key(IMAGE, id), OmapAccess.key(GLOBAL, image.globalId())));
    }

    private static SnapshotNamespace.Mirror mirrored(ImageSnapshot snapshot) {
        if (snapshot.namespace() instanceof SnapshotNamespace.Mirror mirror) {
            return mirror;
        }
        throw new ClassMethodException(Errno.EINVAL);
    }

    /** Removes a peer from a mirror snapshot, because the peer no longer needs it. */
    private static void unlinkPeer(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        Bytes peer = in.name();
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        SnapshotNamespace.Mirror mirror = mirrored(snapshot);
        require(mirror.peers().contains(peer), Errno.ENOENT);
        snapshot.withName(mirror.withoutPeer(peer), snapshot.name()).store(object);
    }

    private static void setProgress(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        boolean complete = in.bool();
        long objects = in.u64();
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        SnapshotNamespace.Mirror changed = mirrored(snapshot).withProgress(complete, objects);
        snapshot.withName(changed, snapshot.name()).store(object);
    }

    private static void listInstances(ClassMethodContext object, Decoder in, Encoder out) {
        List<Bytes> names = OmapAccess.pairs(object, INSTANCE)
                .map(pair -> OmapAccess.name(INSTANCE, pair.getKey()))
                .toList();
        out.list(names, (name, o) -> o.bytes(name));
    }

    private static void listAssignments(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.encode(
                OmapAccess.ListRequest.decode(in).read(object, ASSIGNMENT, InstanceAssignment.CODEC),
                InstanceAssignment.CODEC,
                out);
    }

    private static void assign(ClassMethodContext object, Decoder in) {
        Bytes globalId = in.name();
        OmapAccess.put(
                object,
                OmapAccess.key(ASSIGNMENT, globalId),
                InstanceAssignment.CODEC,
                in.get(InstanceAssignment.CODEC));
    }
}
