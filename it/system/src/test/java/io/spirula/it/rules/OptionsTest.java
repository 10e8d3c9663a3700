package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.OptionTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the code reads every option that it declares. */
class OptionsTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern USE = Pattern.compile("Conf\\.([A-Z0-9_]+)\\b|\"\\$([a-z_]+)");

    @Test
    void everySettingIsRead() throws IOException {
        // DaemonCommandLine passes this one on as the argument --monmap.
        Set<String> used = new HashSet<>(Set.of("MONMAP"));
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            if (file.toString().contains("/src/main/java/") && !file.startsWith(CHECKOUT.resolve("it"))) {
                USE.matcher(Files.readString(file))
                        .results()
                        .forEach(m -> used.add(constant(m.group(m.group(1) == null ? 2 : 1))));
            }
        }
        assertThat(OptionTable.all().stream()
                        .filter(option -> !option.description().isEmpty())
                        .map(option -> constant(option.name()))
                        .filter(name -> !used.contains(name)))
                .as("settings that no source uses: read them, or move them to options.tsv")
                .isEmpty();
    }

    private static String constant(String option) {
        return option.toUpperCase(Locale.ROOT).replace('/', '_');
    }
}
