package io.spirula.osd.cls.rbd;

import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import org.jspecify.annotations.Nullable;

/**
 * The bits of an image's features. "Operation features" are a second set, for properties that come and go with
 * operations, such as membership in a group. Ceph: RBD_FEATURE_*, RBD_OPERATION_FEATURE_*.
 */
final class ImageFeatures {
    static final long LAYERING = 1;
    static final long STRIPING = 1 << 1;
    private static final long EXCLUSIVE_LOCK = 1 << 2;
    private static final long OBJECT_MAP = 1 << 3;
    private static final long FAST_DIFF = 1 << 4;
    static final long DEEP_FLATTEN = 1 << 5;
    private static final long JOURNALING = 1 << 6;
    static final long DATA_POOL = 1 << 7;
    /** The feature bit that is set while the image has any op feature, such as clone-parent or group. */
    static final long OPERATIONS = 1 << 8;

    static final long MIGRATING = 1 << 9;
    private static final long NON_PRIMARY = 1 << 10;
    private static final long DIRTY_CACHE = 1 << 11;

    static final long ALL = (1 << 12) - 1;
    /** The feature bits that clients cannot set directly: cls_rbd sets them as a side effect of other methods. */
    static final long INTERNAL = OPERATIONS | MIGRATING;

    static final long MUTABLE = EXCLUSIVE_LOCK | OBJECT_MAP | FAST_DIFF | JOURNALING | NON_PRIMARY | DIRTY_CACHE;
    /** Features that a client must know to read the image. */
    static final long NEEDED_TO_READ = LAYERING | STRIPING | DATA_POOL | DIRTY_CACHE;

    static final long NEEDED_TO_WRITE = ALL;

    static final long CLONE_PARENT = 1;
    static final long CLONE_CHILD = 1 << 1;
    static final long GROUP = 1 << 2;
    static final long SNAPSHOT_TRASH = 1 << 3;
    static final long ALL_OPERATIONS = (1 << 4) - 1;

    private static final String KEY = "features";
    private static final String OPERATIONS_KEY = "op_features";

    private ImageFeatures() {}

    /** Returns the features of an image, or null if the image is of the old format, or does not exist. */
    static @Nullable Long find(ClassMethodContext object) {
        return OmapAccess.find(object, KEY, OmapAccess.U64);
    }

    static boolean has(ClassMethodContext object, long feature) {
        Long features = find(object);
        return features != null && (features & feature) == feature;
    }

    /**
     * Checks that an image has a feature.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with ENOEXEC if it does not
     */
    static void require(ClassMethodContext object, long feature) {
        ClassMethodHelpers.require(has(object, feature), Errno.ENOEXEC);
    }

    static void store(ClassMethodContext object, long features) {
        OmapAccess.put(object, KEY, OmapAccess.U64, features);
    }

    static long operations(ClassMethodContext object) {
        return OmapAccess.getOr(object, OPERATIONS_KEY, OmapAccess.U64, 0L);
    }

    /**
     * Sets the image's op feature bits in {@code mask} to {@code values}, and updates the OPERATIONS feature bit to
     * match.
     */
    static void setOperations(ClassMethodContext object, long values, long mask) {
        long features = OmapAccess.get(object, KEY, OmapAccess.U64);
        long old = operations(object);
        long changed = old & ~mask | values & mask;
        if (changed == old) {
            return;
        }
        if (changed == 0) {
            OmapAccess.removeAny(object, OPERATIONS_KEY);
        } else {
            OmapAccess.put(object, OPERATIONS_KEY, OmapAccess.U64, changed);
        }
        long marked = changed == 0 ? features & ~OPERATIONS : features | OPERATIONS;
        if (marked != features) {
            store(object, marked);
        }
    }
}
