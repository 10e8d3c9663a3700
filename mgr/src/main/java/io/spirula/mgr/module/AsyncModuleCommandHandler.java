package io.spirula.mgr.module;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An asynchronous handler of a manager module's command. It checks the sender's caps against the command's arguments
 * itself.
 */
@FunctionalInterface
public interface AsyncModuleCommandHandler {
    /**
     * Runs a command whose arguments have been validated, and passes the result to {@code reply} when it is done.
     *
     * @param allowed tests whether the sender's caps permit the command with the given arguments, such as a pool
     */
    void handle(CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply);
}
