package io.spirula.common.rbd;

/**
 * The bits of an image's features. "Operation features" are a second set, for properties that come and go with
 * operations, such as membership in a group. Ceph: RBD_FEATURE_*, RBD_OPERATION_FEATURE_*.
 */
public final class FeatureBits {
    public static final long LAYERING = 1;
    public static final long STRIPING = 1 << 1;
    public static final long EXCLUSIVE_LOCK = 1 << 2;
    public static final long OBJECT_MAP = 1 << 3;
    public static final long FAST_DIFF = 1 << 4;
    public static final long DEEP_FLATTEN = 1 << 5;
    public static final long JOURNALING = 1 << 6;
    public static final long DATA_POOL = 1 << 7;
    /** The feature bit that is set while the image has any op feature, such as clone-parent or group. */
    public static final long OPERATIONS = 1 << 8;

    public static final long MIGRATING = 1 << 9;
    public static final long NON_PRIMARY = 1 << 10;
    public static final long DIRTY_CACHE = 1 << 11;

    public static final long ALL = (1 << 12) - 1;
    /** The feature bits that clients cannot set directly: cls_rbd sets them as a side effect of other methods. */
    public static final long INTERNAL = OPERATIONS | MIGRATING;

    public static final long MUTABLE = EXCLUSIVE_LOCK | OBJECT_MAP | FAST_DIFF | JOURNALING | NON_PRIMARY | DIRTY_CACHE;
    /** Features that a client must know to read the image. */
    public static final long NEEDED_TO_READ = LAYERING | STRIPING | DATA_POOL | DIRTY_CACHE;

    public static final long NEEDED_TO_WRITE = ALL;

    public static final long CLONE_PARENT = 1;
    public static final long CLONE_CHILD = 1 << 1;
    public static final long GROUP = 1 << 2;
    public static final long SNAPSHOT_TRASH = 1 << 3;
    public static final long ALL_OPERATIONS = (1 << 4) - 1;

    private FeatureBits() {}
}
