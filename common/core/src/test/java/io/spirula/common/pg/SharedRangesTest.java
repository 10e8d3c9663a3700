package io.spirula.common.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.IntervalSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests which ranges a clone shares with the head through the newer clones. */
class SharedRangesTest {
    /** The work must not be the product of the numbers of ranges and clones. */
    @Test
    void aFragmentedOverlapIsSharedThroughThousandsOfClones() {
        Encoder ranges = new Encoder().u32(16_000);
        for (long i = 0; i < 16_000; i++) {
            ranges.u64(2 * i).u64(1);
        }
        IntervalSet fragmented = IntervalSet.CODEC.fromBytes(ranges.toBytes());
        Map<Long, IntervalSet> overlaps = new TreeMap<>();
        for (long clone = 1; clone <= 3600; clone++) {
            overlaps.put(clone, IntervalSet.of(0, 32_000));
        }
        overlaps.put(1L, IntervalSet.EMPTY);
        overlaps.put(2L, fragmented);
        overlaps.put(3000L, IntervalSet.of(10, 31_990));
        SnapSet set = new SnapSet(3600, List.of(), List.copyOf(overlaps.keySet()), overlaps, Map.of(), Map.of());
        assertThat(set.sharedWithHead(2)).isEqualTo(fragmented.minus(0, 10));
        assertThat(set.sharedWithHead(1)).isEqualTo(IntervalSet.EMPTY);
        assertThat(set.sharedWithHead(3600)).isEqualTo(IntervalSet.of(0, 32_000));
    }
}
