package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.ChildImage;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.SnapshotNamespace;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The cls_rbd methods that track the clones of a snapshot. Clones of format v2 are listed in the header of their
 * parent, older ones in the object {@code rbd_children} of the clone's pool.
 */
final class ChildImageMethods {
    private static final Codec<SortedSet<Bytes>> NAMES = Codec.of(
            (all, out) -> out.list(all, (name, o) -> o.bytes(name)), in -> new TreeSet<>(in.list(Decoder::name)));

    private ChildImageMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("child_attach", ChildImageMethods::attach),
                change("child_detach", ChildImageMethods::detach),
                query("children_list", ChildImageMethods::list),
                change("add_child", ChildImageMethods::addOld),
                change("remove_child", ChildImageMethods::removeOld),
                query(
                        "get_children",
                        (object, in, out) -> out.put(NAMES, OmapAccess.get(object, parentKey(in), NAMES))));
    }

    private static Bytes key(long snapshot) {
        return Bytes.of("snap_children_" + ImageSnapshot.hex(snapshot));
    }

    private static SortedSet<ChildImage> children(ClassMethodContext object, long snapshot) {
        return Objects.requireNonNullElseGet(OmapAccess.find(object, key(snapshot), ChildImage.SET), TreeSet::new);
    }

    private static void attach(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        ChildImage child = in.get(ChildImage.CODEC);
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        require(!(snapshot.namespace() instanceof SnapshotNamespace.Trash), Errno.ENOENT);
        SortedSet<ChildImage> children = children(object, id);
        require(children.add(child), Errno.EEXIST);
        OmapAccess.put(object, key(id), ChildImage.SET, children);
        snapshot.withChildren(snapshot.children() + 1).store(object);
        ImageFeatures.setOperations(object, FeatureBits.CLONE_PARENT, FeatureBits.CLONE_PARENT);
    }

    private static void detach(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        ChildImage child = in.get(ChildImage.CODEC);
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        SortedSet<ChildImage> children = children(object, id);
        require(snapshot.children() == children.size(), Errno.EINVAL);
        require(children.remove(child), Errno.ENOENT);
        if (children.isEmpty()) {
            OmapAccess.removeAny(object, key(id));
        } else {
            OmapAccess.put(object, key(id), ChildImage.SET, children);
        }
        snapshot.withChildren(children.size()).store(object);
        if (children.isEmpty()
                && ImageSnapshot.all(object).noneMatch(other -> other.id() != id && other.children() != 0)) {
            ImageFeatures.setOperations(object, 0, FeatureBits.CLONE_PARENT);
        }
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        long id = in.u64();
        ImageSnapshot.get(object, id);
        out.put(ChildImage.SET, OmapAccess.get(object, key(id), ChildImage.SET));
    }

    /** Returns the key of a parent in {@code rbd_children}: the encoding of its pool, image and snapshot. */
    private static Bytes parentKey(Decoder in) {
        return new Encoder().u64(in.u64()).bytes(in.bytes()).u64(in.u64()).toBytes();
    }

    private static void addOld(ClassMethodContext object, Decoder in) {
        Bytes key = parentKey(in);
        Bytes child = in.name();
        SortedSet<Bytes> children = Objects.requireNonNullElseGet(OmapAccess.find(object, key, NAMES), TreeSet::new);
        require(children.add(child), Errno.EEXIST);
        OmapAccess.put(object, key, NAMES, children);
    }

    private static void removeOld(ClassMethodContext object, Decoder in) {
        Bytes key = parentKey(in);
        Bytes child = in.name();
        SortedSet<Bytes> children = OmapAccess.get(object, key, NAMES);
        require(children.remove(child), Errno.ENOENT);
        if (children.isEmpty()) {
            OmapAccess.remove(object, key);
        } else {
            OmapAccess.put(object, key, NAMES, children);
        }
    }
}
