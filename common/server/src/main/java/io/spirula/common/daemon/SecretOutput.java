package io.spirula.common.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps the secrets that a program generates out of the logs and files that may receive its standard output. */
public final class SecretOutput {
    private SecretOutput() {}

    /** Returns a secret if the standard output is a terminal, and otherwise names the command that shows it. */
    public static String orCommand(String secret, String command) {
        return isTerminal(1) ? secret : "(hidden, because this is no terminal) " + command;
    }

    /**
     * Returns whether a file descriptor is a terminal. {@link System#console} also needs a terminal as the input, which
     * a script's background job lacks.
     */
    public static boolean isTerminal(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString()
                    .matches("/dev/(pts/\\d+|tty\\w*)");
        } catch (IOException e) {
            return false;
        }
    }
}
