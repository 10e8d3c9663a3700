package io.spirula.common.command;

import io.spirula.common.types.Errno;
import io.spirula.common.value.InvalidValueException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Precondition checks for command handlers. A failed check throws a {@link CommandException}, which becomes the
 * command's error reply. The message is computed even if the check passes, so it must not depend on the failure.
 */
public final class CommandPreconditions {
    private CommandPreconditions() {}

    public static void refuseIf(boolean condition, int errno, String text) {
        if (condition) {
            throw new CommandException(errno, text);
        }
    }

    /** Refuses with EINVAL if a condition holds. */
    public static void invalidIf(boolean condition, String text) {
        refuseIf(condition, Errno.EINVAL, text);
    }

    /** Refuses with EPERM unless the sender has given {@code --yes-i-really-mean-it}. */
    public static void requireSure(CommandInvocation call, String warning) {
        refuseIf(!call.flag("yes_i_really_mean_it"), Errno.EPERM, warning);
    }

    /** Returns the result of a lookup, or refuses with ENOENT if it is null. */
    public static <T> T orMissing(@Nullable T found, String text) {
        if (found == null) {
            throw new CommandException(Errno.ENOENT, text);
        }
        return found;
    }

    /** Returns the result of a lookup or of parsing, or refuses with EINVAL if it is null. */
    public static <T> T orInvalid(@Nullable T found, String text) {
        if (found == null) {
            throw new CommandException(Errno.EINVAL, text);
        }
        return found;
    }

    /** Applies a parser of {@code io.spirula.common.value}. An invalid text fails with EINVAL, after {@code what}. */
    public static <T> T parsed(String what, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (InvalidValueException e) {
            throw new CommandException(Errno.EINVAL, what + ": " + e.getMessage());
        }
    }

    /** Returns Ceph's reason why a text is not an integer of the wanted size. Source: common/strtol.cc. */
    public static String whyNoInteger(String text) {
        return text.matches("[+-]?\\d+")
                ? "The option value '" + text + "' seems to be invalid"
                : "Expected option value to be integer, got '" + text + "'";
    }
}
