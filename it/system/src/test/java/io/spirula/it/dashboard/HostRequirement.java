package io.spirula.it.dashboard;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Programs and files that a test needs on this host. */
public final class HostRequirement {
    private HostRequirement() {}

    /** Skips the test if a program is not installed, or fails if CI=true. */
    static void program(String name) {
        check(Files.isExecutable(Path.of("/usr/bin", name)), name + " is not installed");
    }

    /** Skips the test if a condition is false, or fails if CI=true. */
    public static void check(boolean holds, String otherwise) {
        if (holds) {
            return;
        }
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(otherwise);
        }
        System.out.println("SKIPPED: " + otherwise);
        Assumptions.abort(otherwise);
    }
}
