package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.ObjectHash;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PgMappingTest {
    @Test
    void everyPlacementGroupIsWhereCephPutIt() {
        int pgs = 0;
        for (int epoch = 1; epoch <= OsdMapCorpus.EPOCHS; epoch++) {
            if (!OsdMapCorpus.has(epoch + ".pgs.txt")) {
                continue;
            }
            OsdMap map = OsdMapCorpus.map(epoch);
            for (String line : OsdMapCorpus.file(epoch + ".pgs.txt").utf8().split("\n")) {
                if (line.matches("[0-9]+\\.[0-9a-f]+ raw.*")) {
                    assertThat(describe(map, PgId.parse(line.substring(0, line.indexOf(' ')))))
                            .as("epoch %d", epoch)
                            .isEqualTo(line);
                    pgs++;
                }
            }
        }
        assertThat(pgs).isGreaterThan(1000);
    }

    static String describe(OsdMap map, PgId pg) {
        UpActing where = map.pgToUpActing(pg);
        List<Integer> raw = map.pgToRawOsds(pg);
        int rawPrimary =
                raw.stream().filter(o -> o != UpActing.NONE).findFirst().orElse(-1);
        return pg + " raw " + set(raw, rawPrimary) + " up " + set(where.up(), where.upPrimary()) + " acting "
                + set(where.acting(), where.actingPrimary());
    }

    private static String set(List<Integer> osds, int primary) {
        return osds.stream().map(String::valueOf).collect(Collectors.joining(",", "([", "], p" + primary + ")"));
    }

    @Test
    void objectsHashAsInCeph() {
        // The results of ceph_str_hash_rjenkins for these names, as "ceph osd map" prints them.
        assertThat(ObjectHash.rjenkins(Bytes.of("foo"))).isEqualTo(0x7fc1f406);
    }

    @Test
    void aNamespaceAndAKeyTakePartInTheHash() {
        PgPool pool = PgPool.builder().pgNum(8).pgpNum(8).build();
        assertThat(pool.hashKey(Bytes.of("name"), Bytes.of("ns")))
                .isEqualTo(ObjectHash.rjenkins(Bytes.of("ns\u001fname")));
        OsdMap map = OsdMapCorpus.map(99);
        PgId byKey = map.objectToRawPg(2, Bytes.EMPTY, Bytes.of("key"), Bytes.of("name"));
        assertThat(byKey).isEqualTo(map.objectToRawPg(2, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("key")));
    }

    @Test
    void aPoolThatDoesNotExistIsNowhere() {
        assertThat(OsdMapCorpus.map(99).pgToUpActing(new PgId(77, 0))).isEqualTo(UpActing.NOWHERE);
    }

    @Test
    void aMapThatPlacesOnePgOfALargePoolNeedsLittleMemory() {
        OsdMap first = InitialOsdMap.withPool(Racks.of(1, 4, 1), 14, 14);
        PgId pg = new PgId(first.pools().firstKey(), 65_535);
        UpActing expected = first.pgToUpActing(pg);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        UpActing again = first.toBuilder().build().pgToUpActing(pg);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(65_536);
        assertThat(again).isEqualTo(expected);
    }
}
