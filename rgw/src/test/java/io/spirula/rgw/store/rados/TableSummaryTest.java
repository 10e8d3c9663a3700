package io.spirula.rgw.store.rados;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.SparseScanTable;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.summary.SummaryKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the summary of a table follows its shards while gateways write, reshard and die. */
class TableSummaryTest extends TableSimulation {
    private static final CellAddress GARBAGE = new CellAddress(TableSection.GARBAGE);
    private static final CellAddress UPLOAD = new CellAddress(TableSection.UPLOAD);
    private static final Duration LAG = Duration.ofSeconds(5);

    static LongStream fewSeeds() {
        return seeds().limit(Long.getLong("spirula.runs", 10));
    }

    private Gateway loaded(long seed) {
        Gateway gateway = new Gateway(new Random(seed));
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        grow(gateway, 40);
        return gateway;
    }

    private void grow(Gateway gateway, int shards) {
        while (objects.size() < shards) {
            get(gateway.create());
        }
        reactor.advance(LAG);
    }

    /** Returns the rows that have a cell, without the help of a gateway. */
    private Set<Bytes> storedRows(CellAddress cell) {
        Set<Bytes> rows = new TreeSet<>();
        for (var at = new ShardState.ShardRef(Bytes.EMPTY, ShardMap.firstObject(TABLE));
                at != null;
                at = state(at.object()).next()) {
            requireNonNull(objects.get(at.object())).keySet().stream()
                    .filter(key -> key.get(0) == cell.section().code())
                    .map(OmapKeys::row)
                    .filter(state(at.object())::covers)
                    .forEach(rows::add);
        }
        return rows;
    }

    private void assertSummaryIsCurrent(Gateway gateway) {
        assertThat(get(gateway.table.recentCounters()).value().get("objects"))
                .isEqualTo(storedRows(CURRENT).size());
        assertThat(rows(new SparseScanTable(gateway.table), TableSection.GARBAGE))
                .containsExactlyElementsOf(storedRows(GARBAGE));
    }

    private void changeSparseCells(Gateway gateway) {
        for (int i = 0; i < 6; i++) {
            CellAddress cell = i % 2 == 0 ? GARBAGE : UPLOAD;
            Bytes row = Bytes.of(Integer.toHexString(16 + 20 * gateway.random.nextInt(12)));
            RowCompareAndSet change = new RowCompareAndSet(row).set(cell, gateway.random.nextBoolean() ? row : null);
            reactor.schedule(
                    Duration.ofMillis(gateway.random.nextInt(200)),
                    () -> inBackground(gateway.table.commit(change).thenCompose(held -> gateway.table.flushSummary())));
        }
    }

    @ParameterizedTest
    @MethodSource("fewSeeds")
    void theSummaryCatchesUpWithConcurrentWritersAndNeverMissesAnUpload(long seed) {
        Gateway lasting = loaded(seed);
        Random random = lasting.random;
        for (int round = 0; round < 12; round++) {
            Gateway other = new Gateway(new Random(random.nextLong()));
            boolean dies = random.nextBoolean();
            other.access.failOneOf(dies ? 300 : Integer.MAX_VALUE);
            for (Gateway gateway : List.of(lasting, other)) {
                gateway.start(30, round % 8 < 4 ? 95 : 10);
                changeSparseCells(gateway);
            }
            if (dies) {
                reactor.schedule(Duration.ofMillis(random.nextInt(300)), other::die);
            }
            reactor.advance(LAG.multipliedBy(2));
            List<Bytes> uploads = rows(lasting.table, TableSection.UPLOAD);
            rows(lasting.table, TableSection.CURRENT); // This completes an abandoned merge, whose link leads nowhere.
            assertThat(uploads).containsExactlyElementsOf(storedRows(UPLOAD));
            if (dies) {
                reactor.advance(Duration.ofSeconds(30));
                for (int scrubbed = 0; scrubbed < objects.size(); scrubbed += 16) {
                    assertThat(get(lasting.repair.scrubNextShards(TABLE))).isEmpty();
                }
                reactor.advance(LAG);
            }
            assertSummaryIsCurrent(lasting);
        }
        check(lasting);
    }

    @Test
    void aSweepFindsTheWritesOfADeadGateway() {
        Gateway mortal = loaded(1);
        Gateway other = new Gateway(new Random(2));
        Instant start = reactor.clock().now();
        get(mortal.table.commit(
                new RowCompareAndSet(Bytes.of("c")).put(GARBAGE, Bytes.EMPTY).put(UPLOAD, Bytes.EMPTY)));
        get(mortal.create());
        settle();
        mortal.die();
        reactor.advance(Duration.ofMinutes(1));

        var stale = get(other.table.scanSparse(ScanPosition.start(TableSection.GARBAGE), 10));
        assertThat(stale.value().entries()).isEmpty();
        assertThat(stale.completeUntil()).isBefore(start.plusMillis(100));
        assertThat(rows(other.table, TableSection.UPLOAD)).hasSize(1);

        reactor.advance(LAG);
        assertSummaryIsCurrent(other);
        assertThat(get(other.table.recentCounters()).completeUntil()).isAfter(start.plusSeconds(60));
    }

    @Test
    void aTableOfRelease01IsSummarizedOnlyAfterASweep() {
        Gateway old = loaded(1);
        Bytes first = ShardMap.firstObject(TABLE);
        ShardState.ShardRef second = requireNonNull(state(first).next());
        get(old.access.write(
                second.object(), new ShardWrite().put(OmapKeys.of(second.row(), GARBAGE), Bytes.of("unpublished"))));
        Bytes listed = Bytes.concat(List.of(OmapKeys.SHARDS, second.row()));
        get(old.access.write(first, SummaryKeys.removeSummary(new ShardWrite()).put(listed, second.object())));
        old.resharder.close();

        Gateway gateway = new Gateway(new Random(2));
        assertThat(get(gateway.table.recentCounters()).isExact()).isTrue();
        reactor.advance(LAG);
        assertThat(get(gateway.table.recentCounters()).isExact()).isFalse();
        assertSummaryIsCurrent(gateway);
        assertThat(objects.get(first)).doesNotContainKey(listed);
    }

    @Test
    void aSummaryThatHasLostRecordsIsBuiltAgain() {
        Gateway gateway = loaded(1);
        requireNonNull(objects.get(ShardMap.firstObject(TABLE)))
                .keySet()
                .removeIf(key -> key.startsWith(Bytes.of("\0tr")));
        get(gateway.create());
        reactor.advance(LAG);
        assertThat(gateway.resharder.background().failures()).isOne();
        assertSummaryIsCurrent(gateway);
    }

    @Test
    void theScrubReachesEachLostShardAndARequestNamesItAtOnce() {
        Gateway gateway = loaded(1);
        objects.values().removeIf(omap -> state(omap).next() == null);
        Gateway fresh = new Gateway(new Random(2));
        var damage = (StoreException.Damaged)
                Futures.cause(catchThrowable(() -> get(fresh.table.read(Bytes.of("z"), List.of(CURRENT)))));

        assertThat(get(gateway.repair.isDamagedAt(TABLE, damage.row(), false))).isTrue();
        get(gateway.repair.scrubNextShards(TABLE));
        assertThat(get(gateway.repair.scrubNextShards(TABLE))).contains(damage.row());
    }

    @Test
    void aLostShardIsFoundAlthoughTheSummaryLacksItsPredecessor() {
        Gateway gateway = loaded(1);
        ShardMap unpublished = new ShardMap(TABLE, gateway.access, gateway.random, SETTINGS.shardBytes());
        for (String row : List.of("02", "01")) {
            get(new ShardSplit(gateway.random, unpublished, unpublished.first())
                    .splitAt(state(unpublished.first().object), Bytes.of("+" + row)));
        }
        objects.remove(unpublished.find(Bytes.of("+02")).object);

        assertThat(get(gateway.repair.findDamage(TABLE, () -> {})))
                .extracting(StoreRepair.DamagedRange::from)
                .containsExactly(Bytes.of("+02"));
        assertThatThrownBy(() -> get(gateway.table.counters())).hasCauseInstanceOf(StoreException.Damaged.class);
    }
}
