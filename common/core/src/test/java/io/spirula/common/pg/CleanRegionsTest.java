package io.spirula.common.pg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.IntervalSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CleanRegionsTest {
    private static final int SIZE = 10_000;

    @Test
    void changedBytesAreNeverCleanAndFewChangesAreExact() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            CleanRegions clean = CleanRegions.CLEAN;
            IntervalSet changed = IntervalSet.EMPTY;
            for (int i = 1; i <= 40; i++) {
                int offset = random.nextInt(SIZE - 100);
                int length = random.nextInt(100);
                clean = clean.intersect(CleanRegions.CLEAN.withDirtyData(offset, length));
                changed = changed.plus(offset, length);
                assertThat(changed.minus(clean.dirtyOffsets(SIZE))).isEqualTo(IntervalSet.EMPTY);
                if (i < CleanRegions.RANGES_MAX) {
                    assertThat(clean.dirtyOffsets(SIZE)).isEqualTo(changed);
                }
            }
            assertThat(clean.cleanOffsets().ranges()).hasSizeLessThanOrEqualTo(CleanRegions.RANGES_MAX);
            assertThat(CleanRegions.CODEC.fromBytes(CleanRegions.CODEC.toBytes(clean)))
                    .isEqualTo(clean);
        }
    }

    @Test
    void theShortestCleanRangeIsGivenUpFirst() {
        CleanRegions clean = CleanRegions.CLEAN.withDirtyData(103, 1);
        for (int i = 1; i < CleanRegions.RANGES_MAX; i++) {
            clean = clean.withDirtyData(100L * i, 1);
        }
        assertThat(clean.dirtyOffsets(SIZE).size()).isEqualTo(CleanRegions.RANGES_MAX + 2);
    }

    @Test
    void nothingIsCleanAfterAChangeOfEverything() {
        assertThat(CleanRegions.CLEAN.intersect(CleanRegions.DIRTY)).isEqualTo(CleanRegions.DIRTY);
        assertThat(CleanRegions.DIRTY.intersect(CleanRegions.CLEAN)).isEqualTo(CleanRegions.DIRTY);
        assertThat(CleanRegions.CLEAN.withDirtyDataFrom(0).withDirtyData(5, 5).dirtyOffsets(SIZE))
                .isEqualTo(IntervalSet.of(0, SIZE));
    }

    @Test
    void rangesThatOverlapAreRefused() {
        Bytes encoded = new Encoder()
                .struct(
                        1,
                        1,
                        out -> out.u32(2)
                                .u64(0)
                                .u64(10)
                                .u64(5)
                                .u64(10)
                                .bool(true)
                                .bool(false))
                .toBytes();
        assertThatThrownBy(() -> CleanRegions.CODEC.fromBytes(encoded)).isInstanceOf(MalformedInput.class);
    }
}
