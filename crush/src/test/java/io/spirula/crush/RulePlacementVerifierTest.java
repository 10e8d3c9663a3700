package io.spirula.crush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks lists of devices against a rule that takes two racks one after the other and chooses two hosts in each. osd.0,
 * 1 and 2 are in the first rack, osd.3, 4 and 5 in the second, each on its own host.
 */
class RulePlacementVerifierTest {
    private static final int HOST = 1;

    private static CrushEditor racks() {
        CrushEditor editor = new CrushEditor(InitialCrushMap.of(0));
        for (int osd = 0; osd < 6; osd++) {
            Map<String, String> location = Map.of("host", "h" + osd, "rack", "r" + osd / 3, "root", "default");
            editor.insertItem(osd, 1, "osd." + osd, location, true);
        }
        return editor;
    }

    private static RulePlacementVerifier constraints() {
        CrushEditor editor = racks();
        List<RuleStep> steps = Stream.of("r0", "r1")
                .map(rack -> Objects.requireNonNull(editor.itemId(rack)))
                .flatMap(rack -> Stream.of(
                        RuleStep.take(rack), RuleStep.choose(RuleStep.CHOOSELEAF_FIRSTN, 2, HOST), RuleStep.emit()))
                .toList();
        int number = editor.addRule(editor.maxRules(), "racks", new Rule(1, Rule.REPLICATED, 1, 10, steps));
        return Objects.requireNonNull(RulePlacementVerifier.of(editor.build(), number, 4));
    }

    @ParameterizedTest
    @CsvSource({
        "0 1 3 4,",
        "2 1 5 4,",
        "0 3 4, ", // Only one device was found in the first rack.
        "3 4, ",
        "0 3 4 5, osd.5 is not below the bucket that the rule takes",
        "0 1 2 3, osd.2 is not below the bucket that the rule takes",
        "3 0 1, osd.0 is not below the bucket that the rule takes",
        "0 2147483647 3 4, a member is missing"
    })
    void eachTakeHasItsOwnDevicesAlsoWhereSomeAreMissing(String devices, String violation) {
        List<Integer> osds = Stream.of(devices.split(" ")).map(Integer::valueOf).toList();
        assertThat(constraints().violation(osds)).isEqualTo(violation);
    }

    @ParameterizedTest
    @CsvSource({"0 1 3 4,", "0 3 1 4,", "0 1 2 3, '3 of its OSDs are in r0, where the rule allows 2'"})
    void aMultiStepRetryRuleLimitsTheDevicesInEachBucket(String devices, String violation) {
        CrushEditor editor = racks();
        List<RuleStep> steps = List.of(
                RuleStep.take(Objects.requireNonNull(editor.itemId("default"))),
                RuleStep.choose(RuleStep.CHOOSE_MSR, 2, editor.typeId("rack")),
                RuleStep.choose(RuleStep.CHOOSE_MSR, 1, HOST), // Devices may be in more hosts after failures.
                RuleStep.choose(RuleStep.CHOOSE_MSR, 2, 0),
                RuleStep.emit());
        int number = editor.addRule(editor.maxRules(), "msr", new Rule(1, Rule.MSR_INDEP, 1, 10, steps));
        List<Integer> osds = Stream.of(devices.split(" ")).map(Integer::valueOf).toList();
        assertThat(Objects.requireNonNull(RulePlacementVerifier.of(editor.build(), number, 4))
                        .violation(osds))
                .isEqualTo(violation);
    }
}
