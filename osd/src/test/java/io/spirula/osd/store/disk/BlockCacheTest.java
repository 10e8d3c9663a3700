package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
    private static final Bytes BLOCK = Bytes.zeros(4096);

    private final BlockCache<Integer> cache = new BlockCache<>(100 * 4300);

    private void read(int first, int end) {
        IntStream.range(first, end)
                .filter(key -> cache.get(key) == null)
                .forEach(key -> cache.offer(key, BLOCK, cache.generation()));
    }

    private long cached(int first, int end) {
        return IntStream.range(first, end).filter(key -> cache.get(key) != null).count();
    }

    @Test
    void aBlockThatChangedWhileItWasReadIsNotCached() {
        long before = cache.generation();
        cache.changed(1);
        cache.offer(1, BLOCK, before);
        assertThat(cache.get(1)).isNull();
    }

    @Test
    void aScanLeavesMostBlocksInTheCache() {
        read(0, 100);
        read(1000, 1300);
        assertThat(cached(0, 100)).isGreaterThan(75);
        assertThat(cached(0, 2000)).isLessThan(105);
    }

    @Test
    void blocksThatAreReadOftenReplaceTheOthers() {
        read(0, 100);
        for (int i = 0; i < 100; i++) {
            read(1000, 1050);
        }
        assertThat(cached(1000, 1050)).isEqualTo(50);
    }
}
