package io.spirula.osd.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.OmapPairs;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OmapGapsTest {
    private static Bytes key(String name) {
        return Bytes.wrap(PackedOmapDescriptor.key(7, Bytes.of(name)));
    }

    @Test
    void aKeyThatASearchHasNotSeenEndsItsGap() {
        KeyValueDatabase empty = (KeyValueDatabase) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KeyValueDatabase.class}, (_, _, _) -> null);
        OmapGaps gaps = new OmapGaps();
        var search = gaps.begin(new KeyGapSearch(ColumnFamily.OMAP, key("a"), key("z")), empty, 1);
        KeyValueBatch batch = new KeyValueBatch(1 << 10);
        batch.putAll(ColumnFamily.OMAP, 7, OmapPairs.of(new TreeMap<>(Map.of(Bytes.of("m"), Bytes.EMPTY))));

        gaps.submitted(batch, empty);
        assertThat(search.get()).isNull();

        assertThat(Stream.of("a", "m", "n").map(name -> gaps.known().skip(key(name))))
                .containsExactly(key("m"), key("m"), key("z"));
    }
}
