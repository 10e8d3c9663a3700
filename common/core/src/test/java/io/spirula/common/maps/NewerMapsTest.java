package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushFeatures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Reads all epochs of a cluster of Ceph 20.2.4 as its monitor stored them, each with the output of that release's
 * {@code osdmaptool --test-map-pgs-dump-all}.
 */
class NewerMapsTest {
    private static final Map<String, Bytes> FILES = OsdMapCorpus.load("/osdmap/ceph-20.2.4.zip");
    private static final List<OsdMap> MAPS = IntStream.rangeClosed(1, FILES.size() / 3)
            .mapToObj(epoch -> OsdMap.CODEC.fromBytes(file(epoch, "full.bin")))
            .toList();

    private static Bytes file(int epoch, String kind) {
        return Objects.requireNonNull(FILES.get(epoch + "." + kind));
    }

    @Test
    void theRecordingHasEveryFeatureThatDecidesAboutPlacement() {
        assertThat(MAPS)
                .anyMatch(m -> !m.pgUpmapPrimaries().isEmpty() && !m.pgUpmap().isEmpty() && m.primaryAffinitySet)
                .anyMatch(m -> !m.pgUpmapPrimaries().isEmpty() && m.numUpOsds() < m.numOsds())
                .anyMatch(m -> CrushFeatures.hasMsrRules(m.crushMap()))
                .anyMatch(m -> m.crushMap().hasIncompatibleChooseArgs())
                .anyMatch(m -> !m.rangeBlocklist().isEmpty())
                .anyMatch(m -> m.pools().values().stream().anyMatch(PgPool::isStretchPool))
                .anyMatch(m -> m.pools().values().stream().anyMatch(pool -> pool.has(PoolFlag.EIO)))
                .anyMatch(m -> m.pgTemp().keySet().stream()
                        .anyMatch(pg -> pg.pool() == m.poolId("fast")
                                && m.primaryShard(pg).shard() == 2));
    }

    @Test
    void everyPlacementGroupIsWhereCephHasIt() {
        for (OsdMap map : MAPS) {
            List<String> ours = map.pools().entrySet().stream()
                    .flatMap(pool -> IntStream.range(0, pool.getValue().pgNum())
                            .mapToObj(seed -> PgMappingTest.describe(map, new PgId(pool.getKey(), seed))))
                    .toList();
            assertThat(ours)
                    .as("%s", map)
                    .isEqualTo(file(map.epoch(), "pgs.txt").utf8().lines().toList());
            assertThat(map.pools().values()).allMatch(pool -> map.unknownPlacementFeature(pool) == null);
        }
    }

    @Test
    void everyMapIsEncodedAgainByteForByte() {
        for (OsdMap map : MAPS) {
            assertThat(map.encoded()).as("%s", map).isEqualTo(file(map.epoch(), "full.bin"));
        }
    }

    /** The CRUSH map of an incremental ends with the tunables of MSR rules, which Ceph leaves out of its full maps. */
    @Test
    void everyIncrementalWithoutACrushMapLeadsToTheNextMap() {
        for (int epoch = 2; epoch <= MAPS.size(); epoch++) {
            OsdMapIncremental change = OsdMapIncremental.CODEC.fromBytes(file(epoch, "inc.bin"));
            OsdMap next = MAPS.get(epoch - 2).apply(change);
            OsdMap full = MAPS.get(epoch - 1);
            assertThat(next.toBuilder().crush(full.crush()).build()).isEqualTo(full);
            assertThat(change.leadsTo(next)).as("%s", next).isEqualTo(next.equals(full));
            assertThat(change.leadsTo(next) || !change.crush.isEmpty()).isTrue();
            assertThat(MAPS.get(epoch - 2).apply(OsdMapIncremental.CODEC.fromBytes(change.encoded())))
                    .isEqualTo(next);
        }
    }

    @Test
    void upmapPrimariesArePrintedAndNeedReef() {
        OsdMap map = MAPS.stream()
                .filter(m -> !m.pgUpmapPrimaries().isEmpty())
                .findFirst()
                .orElseThrow();
        var primary = map.pgUpmapPrimaries().firstEntry();
        assertThat(map.print()).contains("\npg_upmap_primary " + primary.getKey() + " " + primary.getValue() + "\n");
        assertThat(map.minCompatClient()).isEqualTo(CephRelease.REEF);
    }

    @Test
    void aReleaseAfterTentacleIsNoReasonToRefuseAMap() {
        assertThat(CephRelease.of(21)).isEqualTo(CephRelease.NEWER);
        assertThat(CephRelease.NEWER.atLeast(CephRelease.TENTACLE)).isTrue();
    }

    @Test
    void newerFieldsOfAPoolAreNamedIfTheyAreInUse() {
        Bytes encoded = PgPool.CODEC.toBytes(MAPS.getLast().pools().lastEntry().getValue());
        Bytes body = encoded.slice(6, encoded.size() - 6);
        for (int value : new int[] {0, 1}) {
            Encoder newer = new Encoder();
            newer.struct(33, 5, o -> o.raw(body).u32(value));
            assertThat(PgPool.CODEC.fromBytes(newer.toBytes()).unknownPlacementFeature())
                    .isEqualTo(value == 0 ? null : "fields of version 33 of a pool's encoding");
        }
    }
}
