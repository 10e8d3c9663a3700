package io.spirula.common.config;

import io.spirula.common.value.Durations;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Numbers;
import io.spirula.common.value.Sizes;

/**
 * What the number of an option counts, if its {@link OptionType} does not say so. Ceph declares many durations and
 * sizes as plain numbers, and so reads {@code 10M} as ten million seconds.
 */
public enum OptionUnit {
    NONE,
    SECONDS,
    BYTES,
    MEBIBYTES;

    /**
     * Converts a value with a unit to the number that an option of a type holds.
     *
     * @throws InvalidValueException if the unit does not fit
     */
    String number(String text, OptionType type) {
        if (this == NONE || type == OptionType.SECS || Numbers.isPlain(text)) {
            return text;
        }
        return switch (this) {
            case SECONDS ->
                type == OptionType.FLOAT
                        ? Double.toString(Durations.realSeconds(text))
                        : Long.toString(Durations.wholeSeconds(text));
            case BYTES -> Long.toString(Sizes.countedBytes(text));
            case NONE, MEBIBYTES ->
                throw new InvalidValueException(text, "is not a plain number: the option counts MiB, so write no unit");
        };
    }
}
