package io.spirula.common.command;

/** Implements one admin command, such as {@code osd pool create}, and returns its result synchronously. */
@FunctionalInterface
public interface CommandHandler {
    /** Runs a call and returns its outcome. May throw {@link CommandException}. */
    CommandHandlerResult handle(CommandInvocation call);
}
