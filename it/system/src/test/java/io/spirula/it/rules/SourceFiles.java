package io.spirula.it.rules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Java sources of a checkout, for the tests of rules that apply to their text. */
final class SourceFiles {
    private SourceFiles() {}

    /** Returns all Java files of all modules and samples in order. */
    static List<Path> sources(Path checkout) throws IOException {
        try (Stream<Path> modules = Files.walk(checkout, 2);
                Stream<Path> shaded = Files.list(checkout.resolve("tools/shaded"));
                Stream<Path> samples = Files.list(checkout.resolve("docs/samples"))) {
            return Stream.concat(modules, Stream.concat(shaded, samples))
                    .filter(m -> Files.exists(m.resolve("pom.xml")))
                    .map(m -> m.resolve("src"))
                    .filter(Files::isDirectory)
                    .flatMap(SourceFiles::javaFiles)
                    .sorted()
                    .toList();
        }
    }

    private static Stream<Path> javaFiles(Path root) {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(f -> f.toString().endsWith(".java")).toList().stream();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
