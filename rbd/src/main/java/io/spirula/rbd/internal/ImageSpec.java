package io.spirula.rbd.internal;

import java.util.Objects;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An image as commands name it: {@code [POOL/[NAMESPACE/]]IMAGE[@SNAPSHOT]}. Omitted parts are empty. The parsers throw
 * IllegalArgumentException for a text of another form.
 *
 * @param image the image's name, or its id if it is in the trash
 */
public record ImageSpec(String pool, String namespace, String image, String snapshot) {
    private static final Pattern SYNTAX = Pattern.compile("(?:([^/]+)/(?:([^/]+)/)?)?([^/@]+)(?:@([^/@]+))?");

    public ImageSpec(String pool, String namespace, String image) {
        this(pool, namespace, image, "");
    }

    public static ImageSpec parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not of the form [POOL/[NAMESPACE/]]IMAGE[@SNAPSHOT]");
        }
        IntFunction<String> part = group -> Objects.requireNonNullElse(parts.group(group), "");
        return new ImageSpec(part.apply(1), part.apply(2), part.apply(3), part.apply(4));
    }

    public static ImageSpec ofImage(String text) {
        ImageSpec spec = parse(text);
        if (!spec.snapshot.isEmpty()) {
            throw new IllegalArgumentException("this command takes an image, but '" + text + "' is a snapshot");
        }
        return spec;
    }

    public static ImageSpec ofSnapshot(String text) {
        ImageSpec spec = parse(text);
        if (spec.snapshot.isEmpty()) {
            throw new IllegalArgumentException("this command takes IMAGE@SNAPSHOT, but '" + text + "' has no snapshot");
        }
        return spec;
    }

    /** Parses {@code [POOL[/NAMESPACE]]}. */
    public static ImageSpec ofPool(String text) {
        String[] parts = text.split("/", 2);
        return new ImageSpec(parts[0], parts.length > 1 ? parts[1] : "", "", "");
    }

    @Override
    public String toString() {
        return pool + "/" + (namespace.isEmpty() ? "" : namespace + "/") + image
                + (snapshot.isEmpty() ? "" : "@" + snapshot);
    }
}
