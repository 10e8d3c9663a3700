package io.spirula.librados.striper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the mapping of striped objects to RADOS objects. */
class StripeLayoutTest {
    private static final int UNIT = 64 << 10;
    private static final StripeLayout LAYOUT = new StripeLayout(UNIT, 3, 2 * UNIT);

    @Test
    void unitsGoToTheObjectsOfASetInTurn() {
        assertThat(LAYOUT.extents(UNIT - 10, 6 * UNIT))
                .containsExactly(
                        extent(0, UNIT - 10, 0, 10, 10 + 2 * UNIT, UNIT),
                        extent(1, 0, 10, UNIT, 10 + 3 * UNIT, UNIT),
                        extent(2, 0, 10 + UNIT, UNIT, 10 + 4 * UNIT, UNIT),
                        extent(3, 0, 10 + 5 * UNIT, UNIT - 10));
        assertThat(LAYOUT.extents(5, 0)).isEmpty();
    }

    private static StripeLayout.Extent extent(long object, long offset, int... slices) {
        List<StripeLayout.Slice> all = new ArrayList<>();
        for (int i = 0; i < slices.length; i += 2) {
            all.add(new StripeLayout.Slice(slices[i], slices[i + 1]));
        }
        return new StripeLayout.Extent(object, offset, all);
    }

    @Test
    void sizesOfPartsAgreeWithTheExtentsOfAWholeObject() {
        for (int size = 0; size < 14 * UNIT; size += UNIT / 2 - 1) {
            Map<Long, Long> parts = new TreeMap<>();
            LAYOUT.extents(0, size).forEach(e -> parts.put(e.object(), (long) e.length()));
            assertThat(LAYOUT.ofFile().objectCount(size)).as("size %d", size).isEqualTo(parts.size());
            for (long object = 0; object < 9; object++) {
                assertThat(LAYOUT.ofFile().objectBytes(object, size))
                        .as("object %d, size %d", object, size)
                        .isEqualTo(parts.getOrDefault(object, 0L));
            }
        }
    }

    @Test
    void layoutsThatUpstreamRefusesAreRefused() {
        assertThatThrownBy(() -> new StripeLayout(1000, 1, 1000)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new StripeLayout(UNIT, 0, UNIT)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new StripeLayout(2 * UNIT, 1, 3 * UNIT)).isInstanceOf(IllegalArgumentException.class);
    }
}
