package io.spirula.common.command;

import java.util.function.Consumer;

/** Runs a command that may reply after its handler has returned. */
@FunctionalInterface
public interface AsyncCommandHandler {
    /** Runs a command, and passes its outcome to {@code done} exactly once, before or after this method returns. */
    void handle(CommandInvocation call, Consumer<CommandHandlerResult> done);
}
