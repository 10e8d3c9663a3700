package io.spirula.mgr.module;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Outcome;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs a command of a manager module that checks the sender's capabilities for its arguments and replies later. */
@FunctionalInterface
public interface ModuleHandler {
    /**
     * Runs a call whose arguments match its signature.
     *
     * @param allowed tells whether the sender may use the command with given arguments, such as a pool
     */
    void handle(CommandCall call, Predicate<Map<String, String>> allowed, Consumer<Outcome> reply);
}
