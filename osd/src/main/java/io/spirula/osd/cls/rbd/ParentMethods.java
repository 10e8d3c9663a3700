package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cls_rbd methods that read and change a clone's parent. Old clients use {@code get_parent}, {@code set_parent} and
 * {@code remove_parent}, which do not know namespaces.
 */
final class ParentMethods {
    private ParentMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("get_parent", ParentMethods::getWithoutNamespace),
                change("set_parent", ParentMethods::setWithoutNamespace),
                change("remove_parent", (object, in) -> detach(object, true)),
                query("parent_get", (object, in, out) -> out.put(ParentSnapshotSpec.CODEC, parent(object))),
                query("parent_overlap_get", ParentMethods::getOverlap),
                change("parent_attach", ParentMethods::attach),
                change("parent_detach", (object, in) -> detach(object, false)));
    }

    private static void getWithoutNamespace(ClassMethodContext object, Decoder in, Encoder out) {
        long snapshot = in.u64();
        ParentSpecAndOverlap parent = ParentSpecAndOverlap.NONE;
        if (ImageFeatures.has(object, FeatureBits.LAYERING)) {
            parent = ParentSpecAndOverlap.of(object);
            require(parent.image().namespace().isEmpty(), Errno.EXDEV);
            if (snapshot != ImageHeaderMethods.HEAD) {
                parent = parentOf(ImageSnapshot.find(object, snapshot), parent);
            }
        }
        ParentSnapshotSpec image = parent.image();
        out.u64(image.pool()).bytes(image.image()).u64(image.snapshot()).u64(parent.overlapOrZero());
    }

    private static ParentSpecAndOverlap parentOf(@Nullable ImageSnapshot snapshot, ParentSpecAndOverlap head) {
        if (snapshot == null) {
            return ParentSpecAndOverlap.NONE;
        }
        if (snapshot.parent().image().exists()) {
            return snapshot.parent();
        }
        if (snapshot.parentOverlap() == null) {
            return ParentSpecAndOverlap.NONE;
        }
        require(head.image().exists(), Errno.EINVAL);
        return head.withOverlap(snapshot.parentOverlap());
    }

    private static ParentSnapshotSpec parent(ClassMethodContext object) {
        if (!ImageFeatures.has(object, FeatureBits.LAYERING)) {
            return ParentSnapshotSpec.NONE;
        }
        ParentSpecAndOverlap head = ParentSpecAndOverlap.find(object);
        return head != null
                ? head.image()
                : ImageSnapshot.all(object)
                        .map(snapshot -> snapshot.parent().image())
                        .filter(ParentSnapshotSpec::exists)
                        .reduce(ParentSnapshotSpec.NONE, (earlier, later) -> later);
    }

    private static void getOverlap(ClassMethodContext object, Decoder in, Encoder out) {
        long id = in.u64();
        Long overlap = null;
        if (ImageFeatures.has(object, FeatureBits.LAYERING)) {
            if (id == ImageHeaderMethods.HEAD) {
                overlap = ParentSpecAndOverlap.of(object).overlap();
            } else {
                ImageSnapshot snapshot = ImageSnapshot.get(object, id);
                overlap = snapshot.parentOverlap() != null
                        ? snapshot.parentOverlap()
                        : snapshot.parent().image().exists() ? snapshot.parent().overlap() : null;
            }
        }
        ParentSpecAndOverlap.encodeOverlap(overlap, out);
    }

    private static void setWithoutNamespace(ClassMethodContext object, Decoder in) {
        ParentSnapshotSpec parent = new ParentSnapshotSpec(in.u64(), Bytes.EMPTY, in.name(), in.u64());
        attach(object, parent, in.u64(), false);
    }

    private static void attach(ClassMethodContext object, Decoder in) {
        ParentSnapshotSpec parent = in.get(ParentSnapshotSpec.CODEC);
        attach(object, parent, in.u64(), in.hasRemaining() && in.bool());
    }

    /**
     * Attaches an image to its parent snapshot. The overlap is the smaller of their sizes.
     *
     * @param again whether an existing parent may be replaced
     */
    private static void attach(ClassMethodContext object, ParentSnapshotSpec parent, long parentSize, boolean again) {
        ClassMethodHelpers.requireExistence(object);
        ImageFeatures.require(object, FeatureBits.LAYERING);
        require(parent.exists() && parentSize != 0, Errno.EINVAL);
        ParentSpecAndOverlap old = ParentSpecAndOverlap.find(object);
        boolean free = old == null || old.overlap() == null && old.image().equals(parent);
        require(free || again, Errno.EEXIST);
        long size = ImageHeaderMethods.size(object);
        long overlap = Long.compareUnsigned(parentSize, size) < 0 ? parentSize : size;
        new ParentSpecAndOverlap(parent, overlap).store(object);
    }

    /**
     * Detaches an image from its parent, as a flatten does. Its snapshots keep the parent unless the image has the
     * deep-flatten feature.
     */
    private static void detach(ClassMethodContext object, boolean withoutNamespace) {
        ClassMethodHelpers.requireExistence(object);
        ImageFeatures.require(object, FeatureBits.LAYERING);
        ParentSpecAndOverlap parent = ParentSpecAndOverlap.of(object);
        require(!withoutNamespace || parent.image().namespace().isEmpty(), Errno.EXDEV);
        require(parent.overlap() != null, Errno.ENOENT);
        Stream<ImageSnapshot> children = ImageSnapshot.all(object).filter(ImageSnapshot::hasParent);
        if (ImageFeatures.has(object, FeatureBits.DEEP_FLATTEN)) {
            children.forEach(snapshot -> snapshot.withParentOverlap(null).store(object));
        } else if (children.findAny().isPresent()) {
            parent.withOverlap(null).store(object);
            return;
        }
        OmapAccess.removeAny(object, ParentSpecAndOverlap.KEY);
        ImageFeatures.setOperations(object, 0, FeatureBits.CLONE_CHILD);
    }
}
