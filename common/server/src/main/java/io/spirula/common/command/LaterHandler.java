package io.spirula.common.command;

import java.util.function.Consumer;

/** Runs a command that may reply after its handler has returned. */
@FunctionalInterface
public interface LaterHandler {
    /** Runs a call. {@code done} gets the outcome once, at once or later. */
    void handle(CommandCall call, Consumer<Outcome> done);
}
