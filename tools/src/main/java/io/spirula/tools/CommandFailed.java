package io.spirula.tools;

import io.spirula.common.types.Errno;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Ends a command with an exit code and, usually, an error message. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    /** Creates a failure with exit code 1. */
    public CommandFailed(String message) {
        this(1, message);
    }

    public CommandFailed(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Creates a failure without a message, because the command has printed all that there is to say. */
    public CommandFailed(int exitCode) {
        this.exitCode = exitCode;
    }

    /** Returns the failure with the exit code EINVAL. */
    public static CommandFailed invalid(String message) {
        return new CommandFailed(Errno.EINVAL, message);
    }

    /** Returns the failure with the exit code ENOENT. */
    public static CommandFailed notFound(String message) {
        return new CommandFailed(Errno.ENOENT, message);
    }

    /** Returns a value. If it is null, ends the command with a message and the exit code ENOENT. */
    public static <T> T found(@Nullable T value, String message) {
        if (value == null) {
            throw notFound(message);
        }
        return value;
    }

    /** Returns a value. If it is null, ends the command with a message and exit code 1. */
    public static <T> T required(@Nullable T value, String message) {
        if (value == null) {
            throw new CommandFailed(message);
        }
        return value;
    }

    /** Returns a number. If it is out of range, ends the command with a message and exit code 1. */
    public static int inRange(String what, long value, int least, int most) {
        if (value < least || value > most) {
            throw new CommandFailed(what + " is " + value + ", but must be from " + least + " to " + most);
        }
        return (int) value;
    }

    /**
     * Prints the error message, if any, and returns the process exit code. Only the low byte is kept, because a process
     * cannot return more.
     */
    public int report(PrintStream err) {
        if (getMessage() != null) {
            err.println(getMessage());
        }
        return exitCode & 0xff;
    }
}
