package io.spirula.mon.service;

import static io.spirula.common.command.CommandPreconditions.whyNoInteger;

import io.spirula.common.command.CommandException;
import io.spirula.common.types.Errno;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Numbers;

/**
 * Parses the numbers in text arguments of commands. For an invalid number, all methods throw a CommandException with
 * EINVAL.
 */
public final class StrictNumberParser {

    private StrictNumberParser() {}

    /** Parses an integer such as {@code 17}. */
    public static long integer(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw refused("integer", text, whyNoInteger(text));
        }
    }

    /** Parses a floating-point number such as {@code 1.5}. */
    public static double real(String text) {
        try {
            return Numbers.real(text);
        } catch (InvalidValueException e) {
            throw refused("floating point", text, "strict_strtod: expected double, got: '" + text + "'");
        }
    }

    private static CommandException refused(String what, String text, String why) {
        return new CommandException(Errno.EINVAL, "error parsing " + what + " value '" + text + "': " + why);
    }
}
