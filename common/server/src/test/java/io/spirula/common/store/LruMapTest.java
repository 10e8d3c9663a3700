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
        assertThat(List.of(cache.counters().hits(), cache.counters().misses())).containsExactly(1L, 1L);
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

    @Test
    void aRemovalThroughAViewFreesItsWeight() {
        LruMap<String, Integer> sizes = new LruMap<>(10, (key, size) -> size);
        sizes.put("kept", 4);
        sizes.put("removed", 6);

        sizes.keySet().removeIf("removed"::equals);
        sizes.put("added", 6);

        assertThat(sizes.keySet()).containsExactly("kept", "added");
    }

    @Test
    void cachesShareCountersThatATouchLeavesAlone() {
        CacheCounters shared = new CacheCounters();
        LruMap<String, Integer> first = LruMap.trimmedByOwner(shared);
        first.put("a", 1);
        first.put("b", 2);

        assertThat(first.get("b")).isEqualTo(2);
        assertThat(first.touch("a")).isEqualTo(1);
        assertThat(LruMap.trimmedByOwner(shared).get("a")).isNull();

        assertThat(List.of(shared.hits(), shared.misses())).containsExactly(1L, 1L);
        assertThat(first.keySet()).containsExactly("b", "a");
    }
}
