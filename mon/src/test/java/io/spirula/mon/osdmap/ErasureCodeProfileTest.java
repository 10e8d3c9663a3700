package io.spirula.mon.osdmap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.maps.Racks;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.RuleStep;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureCodeProfileTest {
    /** Spirula says what to write, where upstream Ceph names its parser. */
    private static final String NO_SIZE =
            "stripe_unit: 'x' is not a size: write a number with K, M, G, T, P or E, such as 1.5G";

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new TreeMap<>();
        Arrays.stream(text.split("\\|"))
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> settings.put(setting[0], setting[1]));
        return settings;
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/osdmap/erasure-code-profiles.tsv",
            delimiter = '\t',
            quoteCharacter = '\0',
            ignoreLeadingAndTrailingWhitespace = false)
    void aProfileIsCompletedOrRefusedAsByUpstream(String given, int result, String answer) {
        Map<String, String> settings = settings(given);

        if (result == 0) {
            assertThat(CommandOutputFormats.braced(
                            ErasureCodeProfile.of(settings).values()))
                    .isEqualTo("{" + answer + "}");
        } else {
            assertThatThrownBy(() -> ErasureCodeProfile.of(settings))
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            refusal -> assertThat(refusal.errno()).isEqualTo(-result))
                    .hasMessage(answer.contains("strict_iecstrtoll") ? NO_SIZE : answer);
        }
    }

    @Test
    void aCountThatIsNoNumberIsRefused() {
        Map<String, String> settings = settings("plugin=isa|k=2|m=1|crush-osds-per-failure-domain=two");
        assertThatThrownBy(() -> ErasureCodeProfile.of(settings))
                .isInstanceOf(CommandException.class)
                .hasMessage(
                        "could not convert crush-osds-per-failure-domain=two to int because Expected option value to"
                                + " be integer, got 'two', set to default 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plugin=isa|k=2|m=1|mapping=_DD", "plugin=clay|k=2|m=1|mapping=_DD"})
    void aProfileWithWhichUpstreamLosesDataIsRefused(String given) {
        assertThatThrownBy(() -> ErasureCodeProfile.of(settings(given))).isInstanceOf(CommandException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '!',
            value = {
                "k=4|m=2|l=3                                                    ! leaf 0 host",
                "k=4|m=2|l=3|crush-failure-domain=osd                           ! leaf 0 osd",
                "k=4|m=2|l=3|crush-failure-domain=osd|crush-locality=rack       ! 2 rack, leaf 4 osd",
                "mapping=DD_|layers=[[\"DDc\"]]|crush-failure-domain=osd        ! leaf 0 host",
                "mapping=DD_|layers=[[\"DDc\"]]|crush-steps=[[\"choose\",\"rack\",2],[\"chooseleaf\",\"host\",5]]"
                        + " ! 2 rack, leaf 5 host"
            })
    void theRuleOfALayeredCodeHasItsSteps(String given, String steps) {
        Map<String, String> settings = settings(given);
        settings.put("plugin", "lrc");
        CrushEditor crush = new CrushEditor(Racks.of(2, 2, 1).crushMap());

        int number = ErasureCodeProfile.of(settings).addRule(crush, "layered");

        CrushMap map = crush.build();
        List<String> chosen = Objects.requireNonNull(map.rule(number)).steps().stream()
                .filter(step -> step.op() == RuleStep.CHOOSE_INDEP || step.op() == RuleStep.CHOOSELEAF_INDEP)
                .map(step -> (step.op() == RuleStep.CHOOSELEAF_INDEP ? "leaf " : "") + step.arg1() + " "
                        + map.typeName(step.arg2()))
                .toList();
        assertThat(String.join(", ", chosen)).isEqualTo(steps);
    }
}
