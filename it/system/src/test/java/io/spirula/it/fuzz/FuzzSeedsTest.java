package io.spirula.it.fuzz;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the fuzz targets without Jazzer. A seed that is refused no longer leads the fuzzer into its parser. */
@Tag(Tier.CI)
class FuzzSeedsTest {
    static Set<String> targets() {
        return Fuzz.TARGETS.keySet();
    }

    @ParameterizedTest
    @MethodSource("targets")
    void aTargetAcceptsItsSeedsAndSurvivesTheirFirstHalves(String name) {
        try (FuzzTarget target = requireNonNull(Fuzz.TARGETS.get(name)).get()) {
            assertThat(target.seeds()).isNotEmpty();
            assertThat(target.seeds().stream().filter(target.parser().negate()).map(Bytes::utf8))
                    .as("refused seeds")
                    .isEmpty();
            target.seeds().forEach(seed -> target.accepts(seed.slice(0, seed.size() / 2)));
        }
    }
}
