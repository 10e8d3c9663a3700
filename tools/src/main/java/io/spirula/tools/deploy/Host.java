package io.spirula.tools.deploy;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A host on which commands run as root. */
interface Host {
    /** Runs a shell script, and returns its exit code and output when it has ended. */
    ScriptResult run(String script);

    /** Copies a local file to the host. */
    ScriptResult copy(Path file, String target);

    /**
     * The result of a script.
     *
     * @param code the exit code; {@link #UNREACHABLE} if the host did not answer
     * @param out the standard output, without white space at the end
     * @param error the standard error, without white space at the end
     */
    record ScriptResult(int code, String out, String error) {
        /** The code with which ssh ends if there is no connection. */
        static final int UNREACHABLE = 255;

        boolean isOk() {
            return code == 0;
        }

        /** Returns null if the script has succeeded, and otherwise its error, for {@link Deployment#await}. */
        @Nullable
        String problem() {
            return isOk() ? null : error;
        }

        boolean isUnreachable() {
            return code == UNREACHABLE;
        }
    }
}
