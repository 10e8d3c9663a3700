package io.spirula.it.support;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Checks that this machine has what a test needs. Otherwise the test is skipped, with a reason that says what to
 * install. If the variable {@code CI} is {@code true}, the test fails instead. Tests of the quick tier must have no
 * prerequisites.
 */
public final class Prerequisites {
    private Prerequisites() {}

    /**
     * Requires programs or files of Debian's packages.
     *
     * @param packages the packages' names, separated by spaces
     * @param files absolute paths, or the names of programs on the {@code PATH}
     */
    public static void installed(String packages, String... files) {
        for (String file : files) {
            boolean exists = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                    .anyMatch(directory -> Files.exists(Path.of(directory).resolve(file)));
            check(exists, file + " is missing: apt-get install " + packages);
        }
    }

    /** Requires that the test runs as root. */
    public static void root() {
        check(System.getProperty("user.name").equals("root"), "needs root");
    }

    /**
     * Requires any other condition.
     *
     * @param otherwise says what is missing, and how to get it
     */
    public static void check(boolean holds, String otherwise) {
        if (holds) {
            return;
        }
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(otherwise);
        }
        throw new TestAbortedException(otherwise);
    }
}
