package io.spirula.common.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LruMapTest {
    private final LruMap<String, Integer> cache = new LruMap<>(10, (key, weight) -> weight);

    @Test
    void theLeastRecentlyUsedEntriesMakeRoom() {
        List.of("a", "b", "c").forEach(key -> cache.put(key, 3));
        assertThat(cache.get("a")).isEqualTo(3);
        cache.put("d", 5);

        assertThat(cache.get("b")).isNull();
        assertThat(cache.keySet()).containsExactly("a", "d");
        assertThat(List.of(cache.hits(), cache.misses())).containsExactly(1L, 1L);
    }

    @Test
    void replacedAndRemovedEntriesGiveTheirWeightBack() {
        cache.put("a", 9);
        cache.replace("a", 1);
        cache.put("b", 9);
        cache.remove("b");
        cache.put("c", 9);

        assertThat(cache.keySet()).containsExactly("a", "c");
    }
}
