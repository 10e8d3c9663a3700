package io.spirula.common.command;

/** Thrown to fail a command. The sender receives the errno and the message. */
public final class CommandException extends RuntimeException {
    private final int errno;

    /**
     * Creates the error for a command's reply.
     *
     * @param errno the positive errno
     */
    public CommandException(int errno, String text) {
        super(text);
        this.errno = errno;
    }

    public int errno() {
        return errno;
    }

    public String text() {
        String message = getMessage();
        return message == null ? "" : message;
    }
}
