package io.spirula.rgw.message;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the constants of enums by the texts that requests and documents have for them. */
public final class EnumLookup {
    private EnumLookup() {}

    /** Returns the constant with exactly this text, or null if there is none. */
    public static <E> @Nullable E find(E[] constants, Function<E, String> textOf, String text) {
        for (E constant : constants) {
            if (textOf.apply(constant).equals(text)) {
                return constant;
            }
        }
        return null;
    }
}
