package io.spirula.tools.vstart;

/** Thrown if the {@code vstart} command fails. The message is shown to the user. */
final class VstartException extends RuntimeException {
    VstartException(String message) {
        super(message);
    }
}
