package io.spirula.it.tier;

import io.spirula.it.support.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;

/** The programs that {@code .ci/install} puts into the checkout. They are {@link Prerequisites} of their tests. */
public final class InstalledPrograms {
    private static final Path PATH =
            Path.of("../../target/programs").toAbsolutePath().normalize();

    private InstalledPrograms() {}

    /** Returns the directory {@code usr} of an unpacked Debian package. */
    public static Path unpacked(String debianPackage) {
        return require(PATH.resolve(debianPackage, "usr"), "Debian's " + debianPackage);
    }

    /** Returns the path of a program from conda-forge. */
    public static Path fromConda(String program) {
        return require(PATH.resolve("conda/bin", program), "conda-forge's " + program);
    }

    /** Returns the directory with the programs of {@code .ci/lint/check}. */
    public static Path linters() {
        return require(PATH.resolve("linters/bin"), "The set of linters");
    }

    /** Returns the directory with the programs of {@code it/system/kubernetes/lab}. */
    public static Path kubernetes() {
        return require(PATH.resolve("kubernetes"), "Kubernetes");
    }

    private static Path require(Path path, String name) {
        Prerequisites.check(Files.exists(path), name + " is not in target/programs: run .ci/install");
        return path;
    }
}
