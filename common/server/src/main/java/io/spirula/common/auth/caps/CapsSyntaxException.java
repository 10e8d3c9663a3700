package io.spirula.common.auth.caps;

/** Thrown when a text is not a valid capability. */
public final class CapsSyntaxException extends RuntimeException {
    private final String text;

    public CapsSyntaxException(String text) {
        super(text);
        this.text = text;
    }

    /** Returns the parse error, worded as Ceph's monitors word it. */
    public String text() {
        return text;
    }
}
