package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethods.change;
import static io.spirula.osd.cls.ClassMethods.query;
import static io.spirula.osd.cls.ClassMethods.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethods;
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
                query("parent_get", (object, in, out) -> out.put(ParentImage.CODEC, parent(object))),
                query("parent_overlap_get", ParentMethods::getOverlap),
                change("parent_attach", ParentMethods::attach),
                change("parent_detach", (object, in) -> detach(object, false)));
    }

    private static void getWithoutNamespace(ClassContext object, Decoder in, Encoder out) {
        long snapshot = in.u64();
        ParentLink parent = ParentLink.NONE;
        if (ImageFeatures.has(object, ImageFeatures.LAYERING)) {
            parent = ParentLink.of(object);
            require(parent.image().namespace().isEmpty(), Errno.EXDEV);
            if (snapshot != ImageHeaderMethods.HEAD) {
                parent = parentOf(ImageSnapshot.find(object, snapshot), parent);
            }
        }
        ParentImage image = parent.image();
        out.u64(image.pool()).bytes(image.image()).u64(image.snapshot()).u64(parent.overlapOrZero());
    }

    private static ParentLink parentOf(@Nullable ImageSnapshot snapshot, ParentLink head) {
        if (snapshot == null) {
            return ParentLink.NONE;
        }
        if (snapshot.parent().image().exists()) {
            return snapshot.parent();
        }
        if (snapshot.parentOverlap() == null) {
            return ParentLink.NONE;
        }
        require(head.image().exists(), Errno.EINVAL);
        return head.withOverlap(snapshot.parentOverlap());
    }

    private static ParentImage parent(ClassContext object) {
        if (!ImageFeatures.has(object, ImageFeatures.LAYERING)) {
            return ParentImage.NONE;
        }
        ParentLink head = ParentLink.find(object);
        return head != null
                ? head.image()
                : ImageSnapshot.all(object)
                        .map(snapshot -> snapshot.parent().image())
                        .filter(ParentImage::exists)
                        .reduce(ParentImage.NONE, (earlier, later) -> later);
    }

    private static void getOverlap(ClassContext object, Decoder in, Encoder out) {
        long id = in.u64();
        Long overlap = null;
        if (ImageFeatures.has(object, ImageFeatures.LAYERING)) {
            if (id == ImageHeaderMethods.HEAD) {
                overlap = ParentLink.of(object).overlap();
            } else {
                ImageSnapshot snapshot = ImageSnapshot.get(object, id);
                overlap = snapshot.parentOverlap() != null
                        ? snapshot.parentOverlap()
                        : snapshot.parent().image().exists() ? snapshot.parent().overlap() : null;
            }
        }
        ParentLink.encodeOverlap(overlap, out);
    }

    private static void setWithoutNamespace(ClassContext object, Decoder in) {
        ParentImage parent = new ParentImage(in.u64(), Bytes.EMPTY, in.name(), in.u64());
        attach(object, parent, in.u64(), false);
    }

    private static void attach(ClassContext object, Decoder in) {
        ParentImage parent = in.get(ParentImage.CODEC);
        attach(object, parent, in.u64(), in.hasRemaining() && in.bool());
    }

    /**
     * Attaches an image to its parent snapshot. The overlap is the smaller of their sizes.
     *
     * @param again whether an existing parent may be replaced
     */
    private static void attach(ClassContext object, ParentImage parent, long parentSize, boolean again) {
        ClassMethods.requireExistence(object);
        ImageFeatures.require(object, ImageFeatures.LAYERING);
        require(parent.exists() && parentSize != 0, Errno.EINVAL);
        ParentLink old = ParentLink.find(object);
        boolean free = old == null || old.overlap() == null && old.image().equals(parent);
        require(free || again, Errno.EEXIST);
        long size = ImageHeaderMethods.size(object);
        long overlap = Long.compareUnsigned(parentSize, size) < 0 ? parentSize : size;
        new ParentLink(parent, overlap).store(object);
    }

    /**
     * Detaches an image from its parent, as a flatten does. Its snapshots keep the parent unless the image has the
     * deep-flatten feature.
     */
    private static void detach(ClassContext object, boolean withoutNamespace) {
        ClassMethods.requireExistence(object);
        ImageFeatures.require(object, ImageFeatures.LAYERING);
        ParentLink parent = ParentLink.of(object);
        require(!withoutNamespace || parent.image().namespace().isEmpty(), Errno.EXDEV);
        require(parent.overlap() != null, Errno.ENOENT);
        Stream<ImageSnapshot> children = ImageSnapshot.all(object).filter(ImageSnapshot::hasParent);
        if (ImageFeatures.has(object, ImageFeatures.DEEP_FLATTEN)) {
            children.forEach(snapshot -> snapshot.withParentOverlap(null).store(object));
        } else if (children.findAny().isPresent()) {
            parent.withOverlap(null).store(object);
            return;
        }
        OmapAccess.removeAny(object, ParentLink.KEY);
        ImageFeatures.setOperations(object, 0, ImageFeatures.CLONE_CHILD);
    }
}
