package io.spirula.common.admission;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.types.Errno;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether the sender of a command is authorized to run it. */
@FunctionalInterface
public interface CommandAuthorizer {
    /** Permits every command. Used for this process's own commands, and for those that have been checked before. */
    CommandAuthorizer EVERYTHING = (spec, call) -> null;

    /** Returns the error for a command that is not permitted, or null. */
    @Nullable
    CommandHandlerResult refusal(CommandSpec spec, CommandInvocation call);

    /**
     * Returns whether the sender may run a manager module's command with the given arguments, such as a particular
     * pool.
     */
    default boolean allows(CommandSpec spec, Map<String, String> arguments) {
        return true;
    }

    /** Returns the error for a command that the addressed daemon does not have. */
    default CommandHandlerResult unknown(CommandInvocation call) {
        return CommandHandlerResult.refused(Errno.EINVAL, "command not known");
    }

    /** Returns an authorizer that allows a command only if both this one and {@code other} allow it. */
    default CommandAuthorizer and(CommandAuthorizer other) {
        CommandAuthorizer first = this;
        return new CommandAuthorizer() {
            @Override
            public @Nullable CommandHandlerResult refusal(CommandSpec spec, CommandInvocation call) {
                CommandHandlerResult refusal = first.refusal(spec, call);
                return refusal != null ? refusal : other.refusal(spec, call);
            }

            @Override
            public boolean allows(CommandSpec spec, Map<String, String> arguments) {
                return first.allows(spec, arguments) && other.allows(spec, arguments);
            }

            @Override
            public CommandHandlerResult unknown(CommandInvocation call) {
                return first.unknown(call);
            }
        };
    }
}
