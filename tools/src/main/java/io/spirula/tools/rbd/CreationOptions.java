package io.spirula.tools.rbd;

import io.spirula.common.config.ConfigValueParser;
import io.spirula.rbd.Feature;
import io.spirula.rbd.ImageOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that create an image. */
final class CreationOptions {
    @Option(
            names = "--image-feature",
            split = ",",
            paramLabel = "FEATURE",
            description = "Any of layering, exclusive-lock, object-map, fast-diff and deep-flatten; by default all.")
    private List<String> features = new ArrayList<>();

    @Option(names = "--object-size", paramLabel = "SIZE", description = "A power of two from 4K to 32M; by default 4M.")
    private String objectSize = "";

    @Option(names = "--stripe-unit", paramLabel = "SIZE", description = "The consecutive bytes in one object.")
    private String stripeUnit = "";

    @Option(names = "--stripe-count", paramLabel = "N", description = "The number of objects in a stripe.")
    private int stripeCount;

    @Option(
            names = "--data-pool",
            paramLabel = "POOL",
            description = "Another pool for the data, which may be erasure-coded.")
    private String dataPool = "";

    /** Returns the defaults, changed by the command line. */
    ImageOptions over(ImageOptions defaults) {
        if (stripeUnit.isEmpty() != (stripeCount == 0)) {
            throw new IllegalArgumentException("--stripe-unit and --stripe-count need each other");
        }
        ImageOptions options = dataPool.isEmpty() ? defaults : defaults.withDataPool(dataPool);
        if (!features.isEmpty()) {
            options = options.withFeatures(features.stream().map(Feature::of).toArray(Feature[]::new));
        }
        if (!objectSize.isEmpty()) {
            options = options.withObjectSize(bytes("--object-size", objectSize));
        }
        return stripeUnit.isEmpty() ? options : options.withStriping(bytes("--stripe-unit", stripeUnit), stripeCount);
    }

    private static int bytes(String option, String text) {
        return Math.clamp(ConfigValueParser.size(option, text), 0, Integer.MAX_VALUE);
    }
}
