package io.spirula.rgw.operation;

import io.spirula.rgw.message.S3Exception;
import org.jspecify.annotations.Nullable;

/** Parses and range-checks the numeric parameters of S3 requests. */
public final class NumberParser {
    private NumberParser() {}

    /** Returns a number. Fails with InvalidArgument if it is malformed or outside of the range. */
    public static int between(String text, String name, int min, int max) {
        try {
            long value = Long.parseLong(text.strip());
            if (value >= min && value <= max) {
                return (int) value;
            }
        } catch (NumberFormatException e) {
            // falls through to the same error
        }
        throw S3Exception.ofArgument(name, text, name + " must be a number from " + min + " to " + max + ".");
    }

    /** Returns a count that is at most {@code max}: larger ones are lowered, and null stands for {@code max}. */
    public static int upTo(@Nullable String text, String name, int max) {
        return text == null ? max : Math.min(max, between(text, name, 0, Integer.MAX_VALUE));
    }
}
