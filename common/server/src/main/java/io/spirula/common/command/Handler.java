package io.spirula.common.command;

/** Runs a command. */
@FunctionalInterface
public interface Handler {
    /** Runs a call and returns its outcome. May throw {@link Refusal}. */
    Outcome handle(CommandCall call);
}
