package io.spirula.common.command;

import io.spirula.common.encoding.Bytes;

/**
 * The result of a command for its sender.
 *
 * @param result 0 or a negative errno
 * @param text a message for people, which tools print to standard error
 * @param afterCommit whether the reply has to wait until the pending changes are committed
 */
public record Outcome(int result, String text, Bytes output, boolean afterCommit) {
    public static Outcome output(Bytes output) {
        return new Outcome(0, "", output, false);
    }

    public static Outcome output(String output) {
        return output(Bytes.of(output));
    }

    /** Returns a success that changes nothing and has only a message. */
    public static Outcome text(String text) {
        return new Outcome(0, text, Bytes.EMPTY, false);
    }

    /**
     * Returns an error with a message.
     *
     * @param errno the positive errno
     */
    public static Outcome refused(int errno, String text) {
        return new Outcome(-errno, text, Bytes.EMPTY, false);
    }

    /** Returns a success whose reply waits until the pending changes are committed. */
    public static Outcome committed(String text) {
        return new Outcome(0, text, Bytes.EMPTY, true);
    }

    public static Outcome committed(String text, Bytes output) {
        return new Outcome(0, text, output, true);
    }

    public Outcome withText(String newText) {
        return new Outcome(result, newText, output, afterCommit);
    }
}
