package io.spirula.mgr.rbd;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.types.Errno;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An image as commands name it: {@code [POOL/[NAMESPACE/]]IMAGE}.
 *
 * @param image the image's name, or its id if it is in the trash
 */
public record ImageSpec(String pool, String namespace, String image) {
    private static final Pattern SYNTAX = Pattern.compile("(?:([^/]+)/(?:([^/]+)/)?)?([^/@]+)");

    /**
     * Parses {@code [POOL/[NAMESPACE/]]IMAGE}.
     *
     * @throws CommandException with EINVAL if the text is malformed
     */
    public static ImageSpec parse(String text, String defaultPool) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new CommandException(Errno.EINVAL, "Invalid image spec: " + CommandInvocation.shown(text));
        }
        return new ImageSpec(
                Objects.requireNonNullElse(parts.group(1), defaultPool),
                Objects.requireNonNullElse(parts.group(2), ""),
                parts.group(3));
    }

    /**
     * Checks that the sender's caps permit this image's pool and namespace.
     *
     * @throws CommandException with EACCES if they do not
     */
    void authorize(Predicate<ImageSpec> allowed) {
        if (!allowed.test(this)) {
            throw new CommandException(Errno.EACCES, "not authorized on pool=" + pool + ", namespace=" + namespace);
        }
    }

    /** Returns the pool and the namespace as the command arguments that mgr caps can restrict. */
    Map<String, String> capsArguments() {
        return Map.of("pool", pool, "namespace", namespace);
    }

    @Override
    public String toString() {
        return pool + "/" + (namespace.isEmpty() ? "" : namespace + "/") + image;
    }
}
