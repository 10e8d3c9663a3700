package io.spirula.tools.ceph;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandHelpTest {
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(text, true, UTF_8);

    @Test
    @Tag(Tier.CI)
    void everyCommandHasHelpWithAnExampleThatParses() {
        assertThat(BuiltInCommands.ALL)
                .filteredOn(CommandSignature::isShown)
                .isNotEmpty()
                .allSatisfy(command -> {
                    text.reset();
                    String[] args = ("help " + command.name()).split(" ");
                    assertThat(CephCommand.run(
                                    args, Map.of("CEPH_CONF", "/dev/null"), InputStream.nullInputStream(), out, out))
                            .isZero();
                    String example = String.join(" ", CommandHelp.example(command));
                    assertThat(text.toString(UTF_8))
                            .startsWith("usage: ceph " + command.name())
                            .contains("Example:\n  ceph " + example);
                    assertThat(CommandMatcher.match(command, InteractiveShell.words(example)))
                            .containsKey("prefix");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "stauts, status",
        "osd pool craete data 32, osd pool create",
        "ods tere, osd tree",
        "helth detail, health"
    })
    void aTypoGetsTheNearestCommand(String line, String nearest) {
        assertThat(new TypedCommandResolver(BuiltInCommands.ALL, out).find(InteractiveShell.words(line)))
                .isNull();
        assertThat(text.toString(UTF_8)).isEqualTo("no valid command found; did you mean '" + nearest + "'?\n");
    }

    @Test
    void helpNeedsNoConfigurationFile() {
        String[] args = {"status", "--help"};
        assertThat(CephCommand.run(args, Map.of("CEPH_CONF", "gone.conf"), InputStream.nullInputStream(), out, out))
                .isZero();
    }

    @Test
    void aTypoIsRecognizedWithoutACluster() {
        CephCommand.run(
                new String[] {"stauts"}, Map.of("CEPH_CONF", "/dev/null"), InputStream.nullInputStream(), out, out);
        assertThat(text.toString(UTF_8)).contains("did you mean 'status'?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "''",
                "osd",
                "osd ''",
                "nonsense",
                "nothing",
                "health det",
                "osd set nonsense",
                "osd set noout",
                "osd out",
                "osd stat --bogus"
            })
    void otherLinesGetNoSuggestion(String line) {
        assertThat(TypedCommandResolver.suggestion(BuiltInCommands.ALL, InteractiveShell.words(line)))
                .isEmpty();
    }
}
