package io.spirula.common.encoding;

/**
 * Thrown when input does not follow its format. Decoders throw only this exception and its subclasses. The receiver
 * closes the connection, or rejects the file, that the input came from.
 */
public class MalformedInput extends RuntimeException {
    public MalformedInput(String message) {
        super(message);
    }

    public MalformedInput(String message, Throwable cause) {
        super(message, cause);
    }
}
