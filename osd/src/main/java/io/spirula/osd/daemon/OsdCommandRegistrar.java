package io.spirula.osd.daemon;

import io.spirula.common.command.AsyncCommandHandler;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Registers an OSD's admin socket and {@code ceph tell} commands in a {@link CommandTable}, with shortcuts for the
 * common kinds.
 */
record OsdCommandRegistrar(CommandTable commands) {
    /** Adds a command that changes nothing and replies with a JSON value. */
    void show(String signature, String help, Function<CommandInvocation, Object> view) {
        commands.add(signature, help, "osd", "r", call -> Json.answer(call, view.apply(call)));
    }

    /** Adds a command without output. */
    void act(String signature, String help, String permission, Consumer<CommandInvocation> action) {
        commands.add(signature, help, "osd", permission, call -> {
            action.accept(call);
            return CommandHandlerResult.text("");
        });
    }
    /** Adds a command that changes something and replies later. */
    void addLater(String signature, String help, AsyncCommandHandler handler) {
        commands.addAsync(signature, help, "osd", "rw", handler);
    }
}
