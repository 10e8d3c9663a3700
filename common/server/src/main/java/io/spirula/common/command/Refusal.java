package io.spirula.common.command;

/** Thrown to refuse a command, with an errno and a line for the sender. */
public final class Refusal extends RuntimeException {
    private final int errno;

    /** @param errno the positive errno */
    public Refusal(int errno, String text) {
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
