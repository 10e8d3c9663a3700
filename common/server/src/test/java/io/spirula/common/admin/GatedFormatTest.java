package io.spirula.common.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GatedFormatTest {
    @Test
    void theLevelsCountUpFromOne() {
        assertThat(Stream.of(GatedFormat.values()).map(GatedFormat::level))
                .isEqualTo(IntStream.rangeClosed(1, GatedFormat.newestLevel())
                        .boxed()
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void aFormatWaitsForTheReadersOfLowerLevels(GatedFormat format) {
        int level = format.level();

        assertThat(format.waitsFor(Map.of("d", level - 1, "c", level + 1, "b", level, "a", GatedFormat.NO_LEVEL)))
                .containsExactly("a", "d");
        assertThat(format.waitsFor(Map.of("a", level))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.1.0, '', 0", "0.1.2-rc1, x, 0", "0.2.0, '', 1", "0.10.0, -1, 1", "'', '', 1", "0.9.0, 7, 7"})
    void aDaemonWithoutALevelHasThatOfItsRelease(String version, String reported, int level) {
        assertThat(GatedFormat.levelIn(Map.of("spirula_version", version, GatedFormat.METADATA_KEY, reported)))
                .isEqualTo(level);
    }
}
