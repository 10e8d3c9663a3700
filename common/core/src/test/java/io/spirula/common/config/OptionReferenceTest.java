package io.spirula.common.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/options.md from the settings, and checks that the file is current. */
class OptionReferenceTest {
    private static final Path PAGE = Path.of("../../docs/reference/options.md");
    private static final String MARK = "<!-- OptionReferenceTest generates the rest of this page. -->\n";

    @Test
    void theReferenceIsCurrent() throws IOException {
        String old = Files.readString(PAGE);
        StringBuilder page = new StringBuilder(old.substring(0, old.indexOf(MARK)) + MARK);
        for (SettingDeclarations group : OptionTable.GROUPS) {
            page.append("\n## " + group.title
                    + "\n\n| option | type | default | read | meaning |\n|---|---|---|---|---|\n");
            group.options.stream()
                    .sorted(Comparator.comparing(Option::name))
                    .forEach(option -> page.append(row(option)));
        }
        if (Boolean.getBoolean("options.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE).contentEquals(page))
                .as("docs/reference/options.md is stale: run ./run-tests OptionReferenceTest -Doptions.write=true")
                .isTrue();
    }

    @Test
    void noOptionIsDeclaredTwice() {
        for (SettingDeclarations group : OptionTable.GROUPS) {
            assertThat(OptionTable.all()).containsAll(group.options);
        }
    }

    private static String row(Option option) {
        String value = option.daemonDefault().isEmpty() ? option.defaultValue() : option.daemonDefault();
        return "| `%s` | %s | %s | %s | %s |\n"
                .formatted(
                        option.name(),
                        option.permitted().isEmpty() ? option.type().label() : String.join(", ", option.permitted()),
                        value.isEmpty() ? "" : "`" + value + "`",
                        option.isLocal() ? "local" : option.needsRestart() ? "start" : "live",
                        option.description());
    }
}
