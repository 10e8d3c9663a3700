package io.spirula.mgr.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayoutChoiceTest {
    private static HostWeights hosts(List<Integer> disks) {
        List<List<Long>> hosts = disks.stream()
                .map(count -> Collections.nCopies(count, 0x10000L))
                .toList();
        return new HostWeights(
                hosts, 0x10000L * disks.stream().mapToInt(count -> count).sum());
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, copies=3",
        "1, 3, copies=3",
        "1, 4, 2+2",
        "1, 6, 3+2",
        "1, 7, 4+2",
        "1, 16, 9+3",
        "2, 4, 2+2",
        "3, 1, copies=3",
        "3, 4, 4+2",
        "4, 4, 9+3",
        "5, 4, 9+3"
    })
    void theLayoutFollowsTheShape(int hosts, int disks, String layout) {
        assertThat(LayoutChoice.of(hosts(Collections.nCopies(hosts, disks)), 99).layout())
                .hasToString(layout);
    }

    @Test
    void everyChoiceSurvivesAHostOrTwoDisks() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 300; i++) {
            List<Integer> disks =
                    random.ints(random.nextInt(1, 15), 1, 9).boxed().toList();
            HostWeights weights = hosts(disks);
            Layout layout = LayoutChoice.of(weights, 99).layout();
            assertThat(layout.size()).isLessThanOrEqualTo(12);
            assertThat(layout.m()).isGreaterThanOrEqualTo(layout.k() > 4 ? 3 : 2);
            if (layout.isErasure() && disks.size() > 1) {
                FailureDomain domain = FailureDomain.strongest(layout, weights.counts());
                assertThat(domain.perHost()).as("%s on %s", layout, disks).isLessThanOrEqualTo(layout.m());
                assertThat(domain.places(weights.counts())).isGreaterThanOrEqualTo(layout.size());
            }
        }
    }
}
