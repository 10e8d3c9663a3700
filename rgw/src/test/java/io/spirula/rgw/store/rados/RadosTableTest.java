package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests tables that several gateways change, split and merge at the same time while gateways die and requests fail, in
 * virtual time. Each seed is another course of events.
 */
class RadosTableTest extends TableSimulation {
    private static final Set<ShardState.Phase> SPLIT = EnumSet.of(
            ShardState.Phase.COPYING,
            ShardState.Phase.REPLAYING,
            ShardState.Phase.SPLITTING,
            ShardState.Phase.TRIMMING);
    private static final Set<ShardState.Phase> MERGE = EnumSet.of(ShardState.Phase.MERGING, ShardState.Phase.ABSORBING);

    /** Ends a gateway after one of these phases has begun, while another one goes on. */
    private void interrupt(Gateway lasting, Random random, int removals, Set<ShardState.Phase> phases) {
        Gateway mortal = new Gateway(new Random(random.nextLong()));
        mortal.access.failOneOf(1000);
        lasting.start(40, removals);
        mortal.start(1000, removals);
        if (numbers[0] > 0) { // so the table cannot be sealed
            reactor.schedule(
                    Duration.ofMillis(random.nextInt(100)), () -> inBackground(lasting.table.seal(TableSection.BODY)));
        }
        long patience = random.nextInt(60);
        long[] steps = {0};
        reactor.runUntil(Duration.ofMinutes(2), () -> mortal.clients == 0 || isAnyIn(phases) && steps[0]++ > patience);
        mortal.die();
        reactor.runUntil(Duration.ofMinutes(2), () -> lasting.clients == 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Tier.CI)
    void noChangeIsLostOrCountedTwice(long seed) {
        Random random = new Random(seed);
        Gateway lasting = new Gateway(new Random(random.nextLong()));
        assertThat(get(lasting.access.create(
                        ShardMap.firstObject(TABLE), Map.of(OmapKeys.STATE, ShardState.INITIAL.encode()))))
                .isTrue();
        lasting.access.failOneOf(2000);
        for (int cycle = 0; cycle < 2; cycle++) {
            while (objects.size() < 8) {
                interrupt(lasting, random, 20, SPLIT);
            }
            while (confirmed.size() > 5) {
                interrupt(lasting, random, 95, MERGE);
            }
        }
        lasting.access.failOneOf(Integer.MAX_VALUE);
        settle();

        Gateway fresh = new Gateway(new Random(random.nextLong()));
        rows(fresh.table, TableSection.CURRENT); // It sees the shards that the others have left, and completes them.
        reactor.runUntil(Duration.ofMinutes(2), () -> !isAnyIn(SPLIT) && !isAnyIn(MERGE));
        check(lasting);
        check(fresh);

        RadosTableLifecycle table = new RadosTableLifecycle(fresh.access, TABLE);
        get(table.drop());
        // A new shard that was created after its split was cancelled may remain.
        assertThat(objects.keySet()).allMatch(object -> state(object).phase() == ShardState.Phase.FILLING);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingRemainsOfATableThatIsDroppedWhileItIsSplit(long seed) {
        Random random = new Random(seed);
        Gateway worker = new Gateway(new Random(random.nextLong()));
        Gateway other = new Gateway(new Random(random.nextLong()));
        Map<Bytes, Bytes> entries = new TreeMap<>(Map.of(OmapKeys.STATE, ShardState.INITIAL.encode()));
        for (int i = 0; i < 60; i++) {
            entries.put(OmapKeys.of(Bytes.of("row" + (100 + i)), CURRENT), Bytes.of("value"));
        }
        assertThat(get(worker.access.create(ShardMap.firstObject(TABLE), entries)))
                .isTrue();
        ShardMap map = new ShardMap(TABLE, worker.access, random, SETTINGS.shardBytes());
        CompletableFuture<Boolean> split =
                new ShardSplit(random, map, map.first()).split(ShardState.INITIAL, 0, SETTINGS.shardBytes());
        long steps = random.nextInt(40);
        long[] step = {0};
        reactor.runUntil(Duration.ofMinutes(1), () -> split.isDone() || step[0]++ == steps);

        get(new RadosTableLifecycle(other.access, TABLE).drop());
        reactor.runUntil(Duration.ofMinutes(1), split::isDone);
        assertThat(objects).isEmpty();
    }

    /** Gateways add rows and seal the table at the same time, and one that seals it dies. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noRowIsAddedToASealedTable(long seed) {
        Random random = new Random(seed);
        Gateway writer = new Gateway(new Random(random.nextLong()));
        Gateway mortal = new Gateway(new Random(random.nextLong()));
        Gateway other = new Gateway(new Random(random.nextLong()));
        ShardState.ShardRef next = new ShardState.ShardRef(Bytes.of("m"), Bytes.of("second"));
        get(writer.access.create(
                ShardMap.firstObject(TABLE),
                Map.of(OmapKeys.STATE, new ShardState(ShardState.Phase.OPEN, next, null).encode())));
        get(writer.access.create(next.object(), Map.of(OmapKeys.STATE, ShardState.INITIAL.encode())));
        if (random.nextBoolean()) {
            inBackground(mortal.table.seal(TableSection.CURRENT));
            reactor.schedule(Duration.ofNanos(random.nextInt(8_000_000)), mortal::die);
        }
        List<CompletableFuture<Boolean>> changes = new ArrayList<>();
        CompletableFuture<Boolean> seal = new CompletableFuture<>();
        for (int i = 0; i < 4; i++) {
            Bytes row = Bytes.of(i % 2 == 0 ? "a" + i : "z" + i);
            reactor.schedule(
                    Duration.ofNanos(random.nextInt(8_000_000)),
                    () -> changes.add(writer.table.commit(new RowCompareAndSet(row).put(CURRENT, row))));
        }
        reactor.schedule(
                Duration.ofNanos(random.nextInt(8_000_000)),
                () -> inBackground(other.table
                        .seal(TableSection.CURRENT)
                        .whenComplete((done, error) -> seal.complete(done != null && done))));
        reactor.runUntil(
                Duration.ofMinutes(2),
                () -> seal.isDone() && changes.size() == 4 && changes.stream().allMatch(CompletableFuture::isDone));

        long added = changes.stream().filter(c -> !c.isCompletedExceptionally()).count();
        assertThat(rows(other.table, TableSection.CURRENT)).hasSize((int) added);
        assertThat(changes).allMatch(CompletableFuture::isDone);
        if (seal.join()) {
            assertThat(added).isZero();
        }
    }

    private static ShardState dropped(ShardState.@Nullable ShardRef next) {
        return new ShardState(ShardState.Phase.DROPPED, next, null);
    }

    @Test
    void noChangeIsMadeInAShardWhoseRemovalWasInterrupted() {
        Gateway gateway = new Gateway(new Random(1));
        Bytes first = ShardMap.firstObject(TABLE);
        ShardState.ShardRef next = new ShardState.ShardRef(Bytes.of("m"), Bytes.of("second"));
        ShardState open = new ShardState(ShardState.Phase.OPEN, next, null);
        get(gateway.access.create(first, Map.of(OmapKeys.STATE, open.encode())));
        get(gateway.access.create(next.object(), Map.of(OmapKeys.STATE, ShardState.INITIAL.encode())));
        assertThat(get(gateway.table.read(Bytes.of("a"), List.of(CURRENT)))).isEmpty();
        get(gateway.access.write(first, ShardWrite.of(open).state(dropped(next))));
        // The gateway looks for the second shard in the first one's list.
        assertThat(get(gateway.table.commit(new RowCompareAndSet(Bytes.of("z")).put(CURRENT, Bytes.of("value")))))
                .isTrue();

        assertThatThrownBy(() ->
                        get(gateway.table.commit(new RowCompareAndSet(Bytes.of("a")).put(CURRENT, Bytes.of("value")))))
                .hasCauseInstanceOf(StoreException.TableOrBlobNotFound.class);
    }

    @Test
    void aSplitThatFailsIsCounted() {
        Gateway gateway = new Gateway(new Random(1));
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        gateway.access.refusesNewObjects = true;
        for (int i = 0; i < 300; i++) {
            get(gateway.create());
        }
        reactor.advance(Duration.ofSeconds(10));

        assertThat(objects).containsOnlyKeys(ShardMap.firstObject(TABLE));
        assertThat(gateway.resharder.background().failures()).isPositive();
    }

    @Test
    void aSplitThatSucceedsIsNoFailure() {
        Gateway gateway = new Gateway(new Random(1));
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        for (int i = 0; i < 300; i++) {
            get(gateway.create());
        }
        reactor.advance(Duration.ofSeconds(10));

        assertThat(objects).hasSizeGreaterThan(1);
        assertThat(gateway.resharder.background().failures()).isZero();
    }

    @Test
    void aTableWhoseRemovalWasInterruptedHasNoCounters() {
        Gateway gateway = new Gateway(new Random(1));
        get(gateway.access.create(
                ShardMap.firstObject(TABLE),
                Map.of(OmapKeys.STATE, dropped(null).encode())));

        assertThatThrownBy(() -> get(gateway.table.counters()))
                .hasCauseInstanceOf(StoreException.TableOrBlobNotFound.class);
    }

    /** Creates a table with a shard for each letter, and ten rows in each. */
    private Gateway alphabet(RadosStoreSettings settings) {
        Gateway gateway = new Gateway(new Random(1), settings);
        for (char letter = 'a'; letter <= 'z'; letter++) {
            Bytes following = Bytes.of(Character.toString(letter + 1));
            ShardState.ShardRef next = letter == 'z' ? null : new ShardState.ShardRef(following, following);
            Map<Bytes, Bytes> omap =
                    new TreeMap<>(Map.of(OmapKeys.STATE, new ShardState(ShardState.Phase.OPEN, next, null).encode()));
            for (int i = 0; i < 10; i++) {
                omap.put(OmapKeys.of(Bytes.of(Character.toString(letter) + i), CURRENT), Bytes.of("value"));
            }
            get(gateway.access.create(
                    letter == 'a' ? ShardMap.firstObject(TABLE) : Bytes.of(Character.toString(letter)), omap));
        }
        rows(gateway.table, TableSection.CURRENT);
        return gateway;
    }

    /** Each deletion looks for older versions, and most buckets have none. */
    @Test
    void aScanOfAnEmptySectionReadsOnlyTheShardsOfItsRows() {
        Gateway gateway = alphabet(SETTINGS);
        Bytes row = Bytes.of("b5");
        gateway.access.requests = 0;
        assertThat(get(gateway.table.scanUpTo(TableSection.VERSION, row, Bytes.EMPTY, row, 1)))
                .isEqualTo(new Table.Page(List.of(), false));
        assertThat(gateway.access.requests).isOne();

        gateway.access.requests = 0;
        assertThat(get(gateway.table.scanVersions(row, Bytes.EMPTY, 10)).entries())
                .isNotEmpty();
        assertThat(gateway.access.requests).isOne();
    }

    @Test
    void aWriteThatIsCarriedOutTwiceCountsOnceAndSucceeds() {
        Gateway gateway = alphabet(SETTINGS);
        gateway.access.repeatsWrites = true;
        assertThat(get(gateway.table.commit(
                        new RowCompareAndSet(Bytes.of("new")).expect(BODY, null).put(BODY, Bytes.EMPTY))))
                .isTrue();
        assertThat(get(gateway.table.commit(new RowCompareAndSet(Bytes.of("new")).add("objects", 1))))
                .isTrue();
        assertThat(get(gateway.table.counters())).containsEntry("objects", 1L);
    }

    @Test
    void changesThatWaitForABusyShardEndAtTheirDeadline() {
        Duration timeout = Duration.ofSeconds(1);
        Gateway gateway =
                alphabet(new RadosStoreSettings(timeout, 1L << 40, SETTINGS.takeover(), SETTINGS.loadPeriod()));
        List<CompletableFuture<Boolean>> changes = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            changes.add(gateway.table.commit(new RowCompareAndSet(Bytes.of("row")).add("objects", 1)));
        }
        reactor.advance(timeout.plusMillis(100));
        assertThat(changes).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aShardThatIsLostDuringItsMergeIsNotTakenAsMerged() {
        Gateway gateway = alphabet(SETTINGS);
        ShardMap map = new ShardMap(TABLE, gateway.access, new Random(1), SETTINGS.shardBytes());
        Bytes upper = Bytes.of("b");
        inBackground(new ShardMerge(new Random(1), map, map.first())
                .merge(state(map.first().object), new ShardState.ShardRef(upper, upper), state(upper)));
        reactor.runUntil(Duration.ofMinutes(1), () -> isAnyIn(Set.of(ShardState.Phase.ABSORBING)));
        objects.remove(upper);

        assertThatThrownBy(() -> get(gateway.table.read(Bytes.of("b5"), List.of(CURRENT))))
                .hasCauseInstanceOf(StoreException.Damaged.class);
        assertThat(get(gateway.table.read(Bytes.of("c5"), List.of(CURRENT)))).containsKey(CURRENT);
    }

    @Test
    void aTableWithALostShardEndsItsPagesThereAndCannotBeSealed() {
        Gateway gateway = alphabet(SETTINGS);
        objects.remove(Bytes.of("b"));

        Table.Page page = get(gateway.table.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 100));
        assertThat(page.entries()).hasSize(10);
        assertThat(page.more()).isTrue();
        assertThatThrownBy(() -> rows(gateway.table, TableSection.CURRENT))
                .hasCauseInstanceOf(StoreException.Damaged.class);
        assertThatThrownBy(() -> get(gateway.table.counters())).hasCauseInstanceOf(StoreException.Damaged.class);
        assertThatThrownBy(() -> get(gateway.table.seal(TableSection.VERSION)))
                .hasCauseInstanceOf(StoreException.Damaged.class);
    }
}
