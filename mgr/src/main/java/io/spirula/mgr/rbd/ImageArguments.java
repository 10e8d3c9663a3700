package io.spirula.mgr.rbd;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.types.Errno;
import io.spirula.rbd.internal.ImageSpec;
import java.util.Map;
import java.util.function.Predicate;

/** Parses and authorizes the images that the manager's commands name. */
public final class ImageArguments {
    private ImageArguments() {}

    /**
     * Parses {@code [POOL/[NAMESPACE/]]IMAGE}.
     *
     * @throws CommandException with EINVAL if the text is malformed
     */
    public static ImageSpec parse(String text, String defaultPool) {
        try {
            ImageSpec spec = ImageSpec.ofImage(text);
            return spec.pool().isEmpty() ? new ImageSpec(defaultPool, "", spec.image()) : spec;
        } catch (IllegalArgumentException _) {
            throw new CommandException(Errno.EINVAL, "Invalid image spec: " + CommandInvocation.shown(text));
        }
    }

    /**
     * Checks that the sender's caps permit an image's pool and namespace.
     *
     * @throws CommandException with EACCES if they do not
     */
    static void authorize(ImageSpec spec, Predicate<ImageSpec> allowed) {
        if (!allowed.test(spec)) {
            throw new CommandException(
                    Errno.EACCES, "not authorized on pool=" + spec.pool() + ", namespace=" + spec.namespace());
        }
    }

    /** Returns the pool and the namespace as the command arguments that mgr caps can restrict. */
    static Map<String, String> forCaps(ImageSpec spec) {
        return Map.of("pool", spec.pool(), "namespace", spec.namespace());
    }
}
