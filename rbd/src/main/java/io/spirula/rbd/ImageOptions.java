package io.spirula.rbd;

import io.spirula.common.config.ClientConf;
import io.spirula.rbd.internal.Arguments;
import io.spirula.rbd.internal.ImageLayout;
import io.spirula.rbd.internal.RbdPoolNamespace;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The properties of a new image. Start with {@link Rbd#defaultOptions}. Ceph: rbd_image_options_t.
 *
 * @param features any of the features of {@link #DEFAULT}
 * @param objectSize the size of the data objects in bytes, a power of two from 4 KiB to 32 MiB
 * @param stripeUnit the number of consecutive bytes in one object; at least 512, and a divisor of the object size
 * @param stripeCount the number of objects that get consecutive stripe units in turn, from 1 to 4,096
 * @param dataPool the name of the pool for the data objects; empty for the image's own pool
 */
public record ImageOptions(Set<Feature> features, int objectSize, int stripeUnit, int stripeCount, String dataPool) {
    private static final Set<Feature> SELECTABLE = EnumSet.of(
            Feature.LAYERING, Feature.EXCLUSIVE_LOCK, Feature.OBJECT_MAP, Feature.FAST_DIFF, Feature.DEEP_FLATTEN);

    /** Ceph's defaults: objects of 4 MiB, with layering, exclusive-lock, object-map, fast-diff and deep-flatten. */
    public static final ImageOptions DEFAULT = new ImageOptions(SELECTABLE, 4 << 20, 4 << 20, 1, "");

    /**
     * Checks the options. As in Ceph, object-map and fast-diff imply each other.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    public ImageOptions {
        Objects.requireNonNull(dataPool, "dataPool");
        Set<Feature> all = EnumSet.noneOf(Feature.class);
        for (Feature feature : features) {
            Arguments.require(SELECTABLE.contains(feature), "the feature " + feature + " cannot be selected");
            all.add(feature);
        }
        if (all.contains(Feature.OBJECT_MAP) || all.contains(Feature.FAST_DIFF)) {
            Arguments.require(all.contains(Feature.EXCLUSIVE_LOCK), "the feature object-map needs exclusive-lock");
            Collections.addAll(all, Feature.OBJECT_MAP, Feature.FAST_DIFF);
        }
        Arguments.require(ImageLayout.isValid(objectSize, stripeUnit, stripeCount), ImageLayout.LIMITS);
        features = Collections.unmodifiableSet(all);
    }

    /**
     * {@return these options with exactly the given features}
     *
     * @param selected any of the features of {@link #DEFAULT}
     * @throws IllegalArgumentException if a feature cannot be selected, or needs one that is missing
     */
    public ImageOptions withFeatures(Feature... selected) {
        return new ImageOptions(new TreeSet<>(List.of(selected)), objectSize, stripeUnit, stripeCount, dataPool);
    }

    /**
     * {@return these options with another object size} Without striping, the stripe unit follows it.
     *
     * @param bytes a power of two from 4 KiB to 32 MiB
     * @throws IllegalArgumentException if the size is invalid
     */
    public ImageOptions withObjectSize(int bytes) {
        return new ImageOptions(features, bytes, stripeCount == 1 ? bytes : stripeUnit, stripeCount, dataPool);
    }

    /**
     * {@return these options with striping, which spreads sequential requests over several objects}
     *
     * @param unitBytes at least 512, and a divisor of the object size
     * @param count from 1 to 4,096
     * @throws IllegalArgumentException if a value is invalid
     */
    public ImageOptions withStriping(int unitBytes, int count) {
        return new ImageOptions(features, objectSize, unitBytes, count, dataPool);
    }

    /**
     * {@return these options with a separate pool for the data}
     *
     * @param pool the name of a replicated pool, or of an erasure-coded one with {@code allow_ec_overwrites}
     */
    public ImageOptions withDataPool(String pool) {
        return new ImageOptions(features, objectSize, stripeUnit, stripeCount, pool);
    }

    /**
     * {@return these options with the layout and the selectable features of another image} Ceph gives these to a clone.
     *
     * @param image the other image
     */
    public ImageOptions like(ImageInfo image) {
        Set<Feature> shared = EnumSet.copyOf(SELECTABLE);
        shared.retainAll(image.features());
        return new ImageOptions(shared, image.objectSize(), image.stripeUnit(), image.stripeCount(), dataPool);
    }

    /** Returns the defaults that the options of a pool and of the client give. */
    static ImageOptions configured(RbdPoolNamespace pool) {
        String names = pool.option(ClientConf.RBD_DEFAULT_FEATURES).strip();
        Set<Feature> features = names.matches("[0-9]+")
                ? Feature.ofMask(Long.parseLong(names))
                : Stream.of(names.split(" *, *")).map(Feature::of).collect(Collectors.toCollection(TreeSet::new));
        features.removeAll(Set.of(Feature.STRIPING, Feature.DATA_POOL));
        int objectSize = 1 << Math.clamp(Long.parseLong(pool.option(ClientConf.RBD_DEFAULT_ORDER)), 0, 30);
        return new ImageOptions(features, objectSize, objectSize, 1, pool.option(ClientConf.RBD_DEFAULT_DATA_POOL));
    }
}
