package io.spirula.common.types;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Compares the operations on all pairs of sets of six numbers with those on bits. */
class IntervalSetTest {
    private static final int NUMBERS = 6;

    private static IntervalSet set(int bits) {
        IntervalSet set = IntervalSet.EMPTY;
        for (int i = 0; i < NUMBERS; i++) {
            set = (bits & 1 << i) != 0 ? set.plus(i, 1) : set;
        }
        return set;
    }

    @Test
    void setsAreCombinedLikeBits() {
        for (int a = 0; a < 1 << NUMBERS; a++) {
            IntervalSet set = set(a);
            assertThat(set.size()).isEqualTo(Integer.bitCount(a));
            for (int b = 0; b < 1 << NUMBERS; b++) {
                IntervalSet other = set(b);
                assertThat(set.plus(other)).isEqualTo(set(a | b));
                assertThat(set.minus(other)).isEqualTo(set(a & ~b));
                assertThat(set.intersect(other)).isEqualTo(set(a & b));
            }
        }
    }

    @Test
    void adjacentRangesAreOne() {
        assertThat(IntervalSet.of(1, 2).plus(4, 1).plus(3, 1).ranges()).hasSize(1);
        assertThat(IntervalSet.of(1, 10).minus(3, 2)).hasToString("[1~2,5~6]");
    }
}
