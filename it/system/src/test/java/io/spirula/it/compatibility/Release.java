package io.spirula.it.compatibility;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The fixtures that one release has recorded, in a directory that has its version as its name. */
record Release(Path directory) {
    static final Path FIXTURES = Path.of("../compatibility");

    /** The source of parameterized tests that run for each release. */
    static final String ALL = "io.spirula.it.compatibility.Release#all";

    private static final Path CONTROL = Path.of("../../tools/packaging/src/main/dist/debian/DEBIAN/control");

    /** Returns all releases, the oldest first. */
    static List<Release> all() throws IOException {
        try (Stream<Path> entries = Files.list(FIXTURES)) {
            return entries.filter(Files::isDirectory)
                    .map(Release::new)
                    .sorted(Comparator.comparing(Release::version))
                    .toList();
        }
    }

    /** Returns the version in a control field of this build's Debian package. */
    static Version declared(String field) throws IOException {
        return Files.readAllLines(CONTROL).stream()
                .filter(line -> line.startsWith(field + ": "))
                .map(line -> Version.parse(line.substring(field.length() + 2).replace('~', '-')))
                .findFirst()
                .orElseThrow();
    }

    Version version() {
        return Version.parse(toString());
    }

    /** Returns whether this is the given release or a later one. */
    boolean isAtLeast(String other) {
        return version().compareTo(Version.parse(other)) >= 0;
    }

    Path api() {
        return directory.resolve("api.txt");
    }

    Path messages() {
        return directory.resolve("messages.tsv");
    }

    Path stores() {
        return directory.resolve("stores.zip");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
