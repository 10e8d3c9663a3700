package io.spirula.it.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The release that {@code ./run-tests} builds for the tests that need it, with the same code as {@code ./release}. */
public final class ReleaseDirectory {
    public static final Path PATH =
            Path.of("../../target/release").toAbsolutePath().normalize();

    private ReleaseDirectory() {}

    /** Returns the only file whose name matches a glob. */
    public static Path file(String glob) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(PATH, glob)) {
            files.forEach(found::add);
        } catch (IOException e) {
            throw new UncheckedIOException("no release: start this test with ./run-tests", e);
        }
        assertThat(found).as(glob).hasSize(1);
        return found.getFirst();
    }
}
