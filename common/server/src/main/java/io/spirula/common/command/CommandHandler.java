package io.spirula.common.command;

/** Runs a command. */
@FunctionalInterface
public interface CommandHandler {
    /** Runs a call and returns its outcome. May throw {@link CommandException}. */
    Outcome handle(CommandCall call);
}
