package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks rules that apply to the text of all source files. */
class SourcesTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    @Test
    void everyPackageSaysWhatItOwns() throws IOException {
        List<Path> silent = SourceFiles.sources(CHECKOUT).stream()
                .filter(f -> f.toString().contains("/src/main/java/") && !f.endsWith("module-info.java"))
                .map(Path::getParent)
                .distinct()
                .filter(p -> !Files.exists(p.resolve("package-info.java")))
                .map(CHECKOUT::relativize)
                .toList();
        assertThat(silent).as("packages without a package-info.java").isEmpty();
    }

    /** Java's module path refuses packages that several jars have. */
    @Test
    void noPackageIsInTwoModules() throws IOException {
        Map<String, Set<String>> modules = new TreeMap<>();
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            String[] parts = CHECKOUT.relativize(file.getParent()).toString().split("/src/main/java/", -1);
            if (parts.length == 2 && !parts[0].startsWith("docs/samples/")) {
                modules.computeIfAbsent(parts[1], p -> new TreeSet<>()).add(parts[0]);
            }
        }
        modules.values().removeIf(places -> places.size() == 1);
        assertThat(modules).isEmpty();
    }

    @Test
    void testsDoNotSleep() throws IOException {
        assertThat(filesMatching("/src/test/java/", Pattern.compile("Thread\\.sleep|TimeUnit\\.\\w+\\.sleep")))
                .as("wait for a fact, not for time")
                .isEmpty();
    }

    @Test
    void commentsEndAtColumn120() throws IOException {
        List<String> tooLong = new ArrayList<>();
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            tooLong.addAll(longLines(file, Pattern.compile("\\s*(\\*|//|/\\*).*")));
        }
        assertThat(tooLong).isEmpty();
    }

    /** Returns the locations of lines with more than 120 characters that match a pattern. */
    private static List<String> longLines(Path file, Pattern pattern) throws IOException {
        List<String> found = new ArrayList<>();
        List<String> lines = Files.readAllLines(file);
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).length() > 120 && pattern.matcher(lines.get(i)).matches()) {
                found.add(CHECKOUT.relativize(file) + ":" + (i + 1));
            }
        }
        return found;
    }

    private static List<Path> filesMatching(String directory, Pattern pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            boolean self = file.endsWith("SourcesTest.java");
            if (!self
                    && file.toString().contains(directory)
                    && pattern.matcher(Files.readString(file)).find()) {
                found.add(CHECKOUT.relativize(file));
            }
        }
        return found;
    }
}
