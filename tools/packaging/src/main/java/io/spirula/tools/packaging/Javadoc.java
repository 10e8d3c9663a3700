package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Writes the Javadoc of public APIs, whose dependencies must be on this JVM's class path. A module's property
 * {@code javadoc.sources} selects its API, by globs below {@code src/main/java/io/spirula}.
 *
 * <p>Javadoc runs in this JVM, because Maven's plugin would start a JVM for each module.
 */
final class Javadoc {
    private static final String OPTIONS = "-locale en_US -quiet -encoding UTF-8 -notimestamp -notree"
            + " -Xdoclint:all,-missing --add-modules jdk.incubator.vector";

    private Javadoc() {}

    /** Returns a module's property {@code javadoc.sources}, which is empty if the module has no public API. */
    static String globsOf(Pom module) {
        return module.value("properties/javadoc.sources");
    }

    /**
     * Returns the sources of a module that match one of the globs.
     *
     * @throws IOException if a glob matches no file
     */
    static List<Path> sources(Pom module, String globs) throws IOException {
        Path directory = module.directory().resolve("src/main/java/io/spirula");
        List<Path> sources = new ArrayList<>();
        for (String glob : globs.isEmpty() ? new String[0] : globs.split("\\s+")) {
            PathMatcher matcher = directory.getFileSystem().getPathMatcher("glob:" + glob + ".java");
            List<Path> files = Release.filesBelow(directory).stream()
                    .filter(file -> matcher.matches(directory.relativize(file)))
                    .toList();
            if (files.isEmpty()) {
                throw new IOException("javadoc.sources names " + glob + ", which is not in " + directory);
            }
            sources.addAll(files);
        }
        return sources;
    }

    static void write(String title, Collection<Path> sources, Path output, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(OPTIONS.split(" ")));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("-d", output.toString(), "-cp", System.getProperty("java.class.path")));
        arguments.addAll(List.of("-windowtitle", title, "-doctitle", title));
        sources.forEach(source -> arguments.add(source.toString()));
        ExternalTools.runJdkTool("javadoc", arguments.toArray(String[]::new));
    }
}
