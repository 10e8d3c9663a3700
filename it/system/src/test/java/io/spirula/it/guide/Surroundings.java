package io.spirula.it.guide;

import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import org.jspecify.annotations.Nullable;

/** The variables and methods that the examples of the documentation use without declaring them. */
public class Surroundings {
    public static @Nullable Rados rados;
    public static @Nullable IoCtx io;
    public static @Nullable String key;
    public static int count;

    protected Surroundings() {}
}
