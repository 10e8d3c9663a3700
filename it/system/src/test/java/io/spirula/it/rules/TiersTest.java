package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.support.TierRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that no test escapes the tiers. {@link TierRule} checks the tags of those that JUnit finds. */
class TiersTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    /** The sources of all modules' tests, by their paths. */
    private static final Map<String, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            String path = CHECKOUT.relativize(file).toString();
            if (path.contains("/src/test/") && !path.startsWith("docs/samples/") && !path.endsWith("/TiersTest.java")) {
                SOURCES.put(path, Files.readString(file));
            }
        }
    }

    @Test
    void surefireFindsEveryClassWithTests() {
        for (String path : sources(has("^    @(Test|ParameterizedTest|RepeatedTest|TestFactory|Nested)\\b"))) {
            String name = path.replaceAll(".*/|\\.java", "");
            assertThat(name.endsWith("Test")
                            || !sources(text -> text.contains("extends " + name + " "))
                                    .isEmpty())
                    .as("%s ends with Test, or has a subclass", name)
                    .isTrue();
        }
    }

    @Test
    void noTestIsSwitchedOff() {
        assertThat(sources(has("@(Disabled|EnabledIf)")))
                .as("give it a tier instead")
                .isEmpty();
    }

    @Test
    void theQuickTierHasNeitherPrerequisitesNorNewSeeds() {
        assertThat(sources(has("Prerequisites\\.|Seeds\\.of|SmallDisk\\.|Docker\\.req|Browser\\.start")
                        .and(has("@Tag\\(").negate())))
                .noneMatch(path -> path.endsWith("Test.java"));
    }

    @Test
    void newSeedsComeFromTheCommit() {
        assertThat(sources(has("new (java.util.)?(Splittable)?Random\\((\\)|System\\.)|seed\", System\\.")))
                .as("use Seeds.ofCommit")
                .allMatch(path -> path.contains("/rules/ForbiddenConditions"));
    }

    @Test
    void eachSuiteHasARowAndTests() throws IOException {
        assertThat(column(".ci/suites.tsv", 0)).containsExactlyInAnyOrderElementsOf(Tier.Nightly.suites());
        for (String suite : Tier.Nightly.suites()) {
            String tag = "@Tag(Tier.Nightly." + suite.toUpperCase(Locale.ROOT).replace('-', '_') + ")";
            assertThat(sources(text -> text.contains(tag))).as(tag).isNotEmpty();
        }
    }

    @Test
    void thePathsOfTheSuitesExist() throws IOException {
        for (String path : String.join(" ", column(".ci/suites.tsv", 2)).split(" ")) {
            assertThat(CHECKOUT.resolve(path)).exists();
        }
    }

    @Test
    void theClassesWithDurationsExist() throws IOException {
        for (String name : column("it/system/durations.tsv", 1)) {
            assertThat(Path.of("src/test/java/io/spirula", name.replace('.', '/') + ".java"))
                    .exists();
        }
    }

    private static Predicate<String> has(String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE).asPredicate();
    }

    private static List<String> sources(Predicate<String> text) {
        return SOURCES.entrySet().stream()
                .filter(source -> text.test(source.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> column(String table, int index) throws IOException {
        return Files.readAllLines(CHECKOUT.resolve(table)).stream()
                .filter(row -> !row.startsWith("#"))
                .map(row -> row.split("\t")[index])
                .toList();
    }
}
