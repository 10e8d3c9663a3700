package io.spirula.osd.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class OmapPageLookupTest {
    private final TreeMap<byte[], byte[]> stored = new TreeMap<>(Arrays::compareUnsigned);
    private final OmapPageLookup lookups = new OmapPageLookup(this::each);
    private int searches;

    private void each(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        searches++;
        for (Map.Entry<byte[], byte[]> entry : stored.subMap(first, end).entrySet()) {
            if (!visitor.test(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    /** Stores a page of two keys, each of which is its own value. */
    private PackedOmapDescriptor add(long number, String first, String last) {
        Encoder pairs = new Encoder().string(first).string(first).string(last).string(last);
        stored.put(
                PackedOmapDescriptor.key(number, Bytes.of(last)),
                pairs.toBytes().toArray());
        return new PackedOmapDescriptor(number, stored.size(), Bytes.of(last));
    }

    @Test
    void aKnownGapNeedsNoSearchAndEndsAtTheNextPage() {
        add(1, "c", "e");
        PackedOmapDescriptor pages = add(1, "m", "p");

        assertThat(lookups.find(pages, Bytes.of("f"))).isNull();
        assertThat(lookups.find(pages, Bytes.of("l"))).isNull();
        assertThat(searches).isEqualTo(1);

        assertThat(lookups.find(pages, Bytes.of("m"))).isEqualTo(Bytes.of("m"));
        assertThat(lookups.find(pages, Bytes.of("d"))).isNull();
        assertThat(lookups.find(pages, Bytes.of("e"))).isEqualTo(Bytes.of("e"));
        assertThat(lookups.find(add(2, "g", "h"), Bytes.of("g"))).isEqualTo(Bytes.of("g"));
    }

    @Test
    void aLongVisitMergesManyPagesWithFewSearches() {
        PackedOmapDescriptor pages = PackedOmapDescriptor.NONE;
        List<String> expected = new ArrayList<>();
        for (int i = 100; i < 140; i++) {
            pages = add(1, i + "a", i + "c");
            for (String single : List.of(i + "b", i + "d")) {
                stored.put(
                        PackedOmapDescriptor.key(2, Bytes.of(single)),
                        Bytes.of(single).toArray());
            }
            stored.put(
                    PackedOmapDescriptor.key(2, Bytes.of(i + "a")),
                    Bytes.of("replaced by the page").toArray());
            expected.addAll(List.of(i + "a", i + "b", i + "c", i + "d"));
        }
        List<String> values = new ArrayList<>();

        pages.visit(this::each, 2, Bytes.EMPTY, (_, value) -> values.add(value.utf8()));

        assertThat(values).isEqualTo(expected);
        assertThat(searches).isLessThan(12);
    }

    @Test
    void aGapBehindTheLastPageDoesNotHideLaterPages() {
        add(1, "a", "b");
        PackedOmapDescriptor dissolved = new PackedOmapDescriptor(1, 1, Bytes.of("k"));
        assertThat(lookups.find(dissolved, Bytes.of("d"))).isNull();

        assertThat(lookups.find(add(1, "k\0", "x"), Bytes.of("k\0"))).isEqualTo(Bytes.of("k\0"));
    }
}
