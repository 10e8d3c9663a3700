package io.spirula.rbd;

import io.spirula.rbd.internal.ImageView;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A feature of an image. Ceph: RBD_FEATURE_*. */
public enum Feature {
    /** The image can be a clone, and can have clones. */
    LAYERING(0),
    /** The image has a stripe unit or count other than the default. Follows from {@link ImageOptions#withStriping}. */
    STRIPING(1),
    /** Only one client writes at a time. Clients pass the lock to each other, and fence an owner that has died. */
    EXCLUSIVE_LOCK(2),
    /** A bitmap records which objects exist. Needs {@link #EXCLUSIVE_LOCK}. */
    OBJECT_MAP(3),
    /** The object map also records which objects have changed since a snapshot. Comes with {@link #OBJECT_MAP}. */
    FAST_DIFF(4),
    /** Flattening also detaches the snapshots of a clone from its parent. */
    DEEP_FLATTEN(5),
    /** Changes are first written to a journal, for mirroring. This library only reads such an image. */
    JOURNALING(6),
    /** The data is in another pool. Follows from {@link ImageOptions#withDataPool}. */
    DATA_POOL(7),
    /** The image is a clone, has clones, or is in a group. The cluster sets this feature. */
    OPERATIONS(8),
    /** The image is a mirror of one in another cluster. This library only reads such an image. */
    NON_PRIMARY(10);

    private final int bit;

    Feature(int bit) {
        this.bit = bit;
    }

    /**
     * {@return the feature of a name}
     *
     * @param name Ceph's name, such as {@code exclusive-lock}
     * @throws IllegalArgumentException if there is no such feature
     */
    public static Feature of(String name) {
        return Stream.of(values())
                .filter(feature -> feature.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no feature '" + name + "'"));
    }

    static Set<Feature> ofMask(long mask) {
        Set<Feature> features = EnumSet.allOf(Feature.class);
        List<String> names = ImageView.featureNames(mask);
        features.removeIf(feature -> !names.contains(feature.toString()));
        return features;
    }

    /** {@return Ceph's name of the feature, such as {@code exclusive-lock}} */
    @Override
    public String toString() {
        return ImageView.FEATURE_NAMES.get(bit);
    }
}
