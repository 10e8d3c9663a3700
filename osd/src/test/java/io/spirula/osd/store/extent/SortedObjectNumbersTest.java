package io.spirula.osd.store.extent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedObjectNumbersTest {
    private static final int LIMIT = 1000;

    @ParameterizedTest
    @ValueSource(ints = {8, 9, 50, 599, 600, 601})
    void thePartsHaveAllNumbersAndAllRepetitionsButNoMoreThanFit(int capacity) {
        List<Long> numbers = new ArrayList<>(Collections.nCopies(20, 7L));
        new Random(capacity).longs(580, 0, LIMIT).forEach(numbers::add);
        List<Long> found = new ArrayList<>();
        List<Long> repeated = new ArrayList<>();
        long[] next = {0};

        SortedObjectNumbers.inParts(sink -> numbers.forEach(sink::accept), 16L * capacity, part -> {
            assertThat(part.first()).isEqualTo(next[0]);
            next[0] = part.last() + 1;
            List<Long> some =
                    LongStream.range(0, LIMIT).filter(part::contains).boxed().toList();
            assertThat(some).hasSizeLessThanOrEqualTo(capacity).allMatch(n -> n >= part.first() && n <= part.last());
            found.addAll(some);
            part.eachRepeated(repeated::add);
        });

        assertThat(next[0] - 1).isEqualTo(Long.MAX_VALUE);
        assertThat(found).containsExactlyElementsOf(new TreeSet<>(numbers));
        assertThat(repeated)
                .isEqualTo(found.stream()
                        .filter(n -> Collections.frequency(numbers, n) > 1)
                        .toList());
    }
}
