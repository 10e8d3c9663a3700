package io.spirula.tools.rbd;

import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An argument of the form {@code [POOL/[NAMESPACE/]]IMAGE[@SNAPSHOT]}. Parts that it omits are empty. */
record ImageSpec(String pool, String namespace, String image, String snapshot) {
    private static final Pattern SYNTAX = Pattern.compile("(?:([^/@]+)/(?:([^/@]+)/)?)?([^/@]+)(?:@([^/@]+))?");

    static ImageSpec parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not of the form [POOL/[NAMESPACE/]]IMAGE[@SNAPSHOT]");
        }
        IntFunction<String> part = group -> Objects.requireNonNullElse(parts.group(group), "");
        return new ImageSpec(part.apply(1), part.apply(2), part.apply(3), part.apply(4));
    }

    static ImageSpec ofImage(String text) {
        ImageSpec spec = parse(text);
        if (!spec.snapshot.isEmpty()) {
            throw new IllegalArgumentException("this command takes an image, but '" + text + "' is a snapshot");
        }
        return spec;
    }

    static ImageSpec ofSnapshot(String text) {
        ImageSpec spec = parse(text);
        if (spec.snapshot.isEmpty()) {
            throw new IllegalArgumentException("this command takes IMAGE@SNAPSHOT, but '" + text + "' has no snapshot");
        }
        return spec;
    }

    /** Parses {@code [POOL[/NAMESPACE]]}. */
    static ImageSpec ofPool(String text) {
        String[] parts = text.split("/", 2);
        return new ImageSpec(parts[0], parts.length > 1 ? parts[1] : "", "", "");
    }

    Image openForReading(Rbd images) {
        return snapshot.isEmpty() ? images.openReadOnly(image) : images.openSnapshot(image, snapshot);
    }
}
