package io.spirula.osd.store.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RefcountPageTest {
    @Test
    void randomChangesLeaveTheFewestRunsWithTheRightCounts() {
        Random random = new Random(1);
        int[] counts = new int[RefcountPage.BLOCKS];
        RefcountPage page = RefcountPage.FREE;
        for (int step = 0; step < 3000; step++) {
            int from = Math.clamp(random.nextInt(-20, counts.length + 20), 0, counts.length - 1);
            int to = Math.min(counts.length, from + 1 + random.nextInt(12));
            int delta = Arrays.stream(counts, from, to).allMatch(count -> count > 0) ? -1 : 1;
            for (int block = from; block < to; block++) {
                counts[block] += delta;
            }

            page = page.plus(from, to, delta);

            requireCounts(page, counts);
            requireCounts(RefcountPage.decode(page.encode()), counts);
        }
    }

    private static void requireCounts(RefcountPage page, int[] counts) {
        int runs = 0;
        int free = 0;
        int longest = 0;
        int[] found = new int[counts.length];
        for (int block = 0; block < counts.length; block++) {
            found[block] = page.count(page.runOf(block));
            runs += block == 0 || counts[block] != counts[block - 1] ? 1 : 0;
            free = counts[block] == 0 ? free + 1 : 0;
            longest = Math.max(longest, free);
        }
        assertThat(Arrays.mismatch(found, counts)).isEqualTo(-1);
        assertThat(page.runs()).isEqualTo(runs);
        assertThat(page.longestFree()).isEqualTo(longest);
        assertThat(page.used())
                .isEqualTo(Arrays.stream(counts).map(Integer::signum).sum());
    }
}
