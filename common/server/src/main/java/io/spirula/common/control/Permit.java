package io.spirula.common.control;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.Outcome;
import io.spirula.common.types.Errno;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether a command is permitted. It receives the same call as the handler. */
@FunctionalInterface
public interface Permit {
    /** Permits every command. Used for this process's own commands, and for those that have been checked before. */
    Permit EVERYTHING = (spec, call) -> null;

    /** Returns the error for a command that is not permitted, or null. */
    @Nullable
    Outcome refusal(CommandSpec spec, CommandCall call);

    /** Returns whether a permitted command of a manager module may work on what the arguments name, such as a pool. */
    default boolean allows(CommandSpec spec, Map<String, String> arguments) {
        return true;
    }

    /** Returns the error for a command that the addressed daemon does not have. */
    default Outcome unknown(CommandCall call) {
        return Outcome.refused(Errno.EINVAL, "command not known");
    }

    /** Returns a permit for what both this and another one permit. */
    default Permit and(Permit other) {
        Permit first = this;
        return new Permit() {
            @Override
            public @Nullable Outcome refusal(CommandSpec spec, CommandCall call) {
                Outcome refusal = first.refusal(spec, call);
                return refusal != null ? refusal : other.refusal(spec, call);
            }

            @Override
            public boolean allows(CommandSpec spec, Map<String, String> arguments) {
                return first.allows(spec, arguments) && other.allows(spec, arguments);
            }

            @Override
            public Outcome unknown(CommandCall call) {
                return first.unknown(call);
            }
        };
    }
}
