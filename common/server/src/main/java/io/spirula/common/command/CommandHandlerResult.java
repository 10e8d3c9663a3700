package io.spirula.common.command;

import io.spirula.common.encoding.Bytes;

/**
 * The result of a command for its sender.
 *
 * @param result 0 or a negative errno
 * @param text a message for people, which tools print to standard error
 * @param afterCommit whether the reply has to wait until the pending changes are committed
 */
public record CommandHandlerResult(int result, String text, Bytes output, boolean afterCommit) {
    public static CommandHandlerResult output(Bytes output) {
        return new CommandHandlerResult(0, "", output, false);
    }

    public static CommandHandlerResult output(String output) {
        return output(Bytes.of(output));
    }

    /** Returns a success that changes nothing and has only a message. */
    public static CommandHandlerResult text(String text) {
        return new CommandHandlerResult(0, text, Bytes.EMPTY, false);
    }

    /**
     * Returns an error with a message.
     *
     * @param errno the positive errno
     */
    public static CommandHandlerResult refused(int errno, String text) {
        return new CommandHandlerResult(-errno, text, Bytes.EMPTY, false);
    }

    /** Returns a success whose reply waits until the pending changes are committed. */
    public static CommandHandlerResult committed(String text) {
        return new CommandHandlerResult(0, text, Bytes.EMPTY, true);
    }

    public static CommandHandlerResult committed(String text, Bytes output) {
        return new CommandHandlerResult(0, text, output, true);
    }

    public CommandHandlerResult withText(String newText) {
        return new CommandHandlerResult(result, newText, output, afterCommit);
    }
}
