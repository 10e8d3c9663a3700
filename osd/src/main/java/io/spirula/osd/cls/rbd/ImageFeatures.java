package io.spirula.osd.cls.rbd;

import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import org.jspecify.annotations.Nullable;

/** Reads and changes the {@link FeatureBits} in an image's header. */
final class ImageFeatures {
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
        long marked = changed == 0 ? features & ~FeatureBits.OPERATIONS : features | FeatureBits.OPERATIONS;
        if (marked != features) {
            store(object, marked);
        }
    }
}
