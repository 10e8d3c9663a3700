package io.spirula.rgw.store.rados;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a key with more versions than a shard holds, while gateways compact it, reshard and die. */
class VersionOverflowTest extends TableSimulation {
    private static final Bytes KEY = Bytes.of("8 key");
    private static final Map<TableSection, Function<Bytes, Map<String, Long>>> AMOUNTS =
            Map.of(TableSection.VERSION, value -> Map.of("versions", 1L));

    /** The values of the versions that exist, by their columns. */
    private final NavigableMap<Bytes, Bytes> model = new TreeMap<>();

    /** The columns whose last change has no known outcome yet. */
    private final Set<Bytes> changing = new TreeSet<>();

    private final List<Bytes> columns = new ArrayList<>();

    static LongStream fewSeeds() {
        return seeds().limit(Long.getLong("spirula.runs", 10));
    }

    private static CellAddress cell(Bytes column) {
        return new CellAddress(TableSection.VERSION, column);
    }

    private Bytes newColumn() {
        columns.add(Bytes.of(Integer.toString(999_999 - columns.size())));
        return columns.getLast();
    }

    /** Reads a version, and sets or removes it. Nobody else changes it meanwhile, so the commit must hold. */
    private CompletableFuture<?> change(Gateway gateway, Bytes column, boolean removes) {
        if (!changing.add(column)) {
            return CompletableFuture.allOf();
        }
        Bytes old = model.get(column);
        Bytes value = removes ? null : Bytes.of("v" + gateway.random.nextLong());
        RowCompareAndSet change = new RowCompareAndSet(KEY)
                .set(cell(column), value)
                .add("versions", (removes ? 0 : 1) - (old == null ? 0 : 1));
        if (gateway.random.nextBoolean()) {
            change.expect(cell(column), old);
        }
        return gateway.table
                .read(KEY, List.of(cell(column)))
                .thenCompose(found -> {
                    assertThat(found.get(cell(column))).isEqualTo(old);
                    return old == null
                            ? CompletableFuture.completedFuture(false)
                            : gateway.table.commit(new RowCompareAndSet(KEY).replace(cell(column), null, KEY));
                })
                .thenCompose(wasAbsent -> {
                    assertThat(wasAbsent).isFalse();
                    return gateway.table.commit(change);
                })
                .thenAccept(held -> {
                    assertThat(held).isTrue();
                    model.compute(column, (_, _) -> value);
                    changing.remove(column);
                });
    }

    private Gateway withVersions(long seed, int count) {
        Gateway gateway = new Gateway(new Random(seed));
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        IntStream.range(0, count).forEach(_ -> get(change(gateway, newColumn(), false)));
        settle();
        return gateway;
    }

    private Map<Bytes, Bytes> listed(Gateway gateway, int pageSize) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        get(AsyncLoop.follow(
                new ScanPosition(TableSection.VERSION, KEY, Bytes.EMPTY),
                from -> gateway.table
                        .scanVersions(from.row(), from.column(), pageSize)
                        .thenApply(page -> {
                            page.entries().stream()
                                    .filter(entry -> entry.row().equals(KEY))
                                    .forEach(entry -> assertThat(found.put(entry.column(), entry.value()))
                                            .isNull());
                            return Optional.ofNullable(page.next())
                                    .filter(next -> next.row().equals(KEY));
                        })));
        return found;
    }

    private List<Bytes> segments() {
        return objects.keySet().stream()
                .filter(name -> name.utf8().contains("+"))
                .sorted()
                .toList();
    }

    private boolean isMiscounted(Gateway gateway) {
        return get(gateway.repair.isMiscounted(TABLE, Set.of("versions"), AMOUNTS, CompletableFuture::allOf));
    }

    @ParameterizedTest
    @MethodSource("fewSeeds")
    void noVersionIsLostOrRevived(long seed) {
        Gateway lasting = withVersions(seed, 60);
        Random random = lasting.random;
        for (int round = 0; round < 10; round++) {
            Gateway mortal = new Gateway(new Random(random.nextLong()));
            mortal.access.failOneOf(500);
            Map<Bytes, Bytes> untouched = new TreeMap<>(model);
            for (Gateway gateway : List.of(lasting, mortal)) {
                gateway.start(15, round % 4 < 2 ? 10 : 100);
                inBackground(AsyncLoop.each(Collections.nCopies(60, 0), 3, _ -> {
                    boolean isNew = random.nextBoolean();
                    Bytes column = isNew ? newColumn() : columns.get(random.nextInt(columns.size()));
                    untouched.remove(column);
                    return change(gateway, column, !isNew && random.nextInt(4) > 0);
                }));
            }
            reactor.schedule(Duration.ofMillis(random.nextInt(600)), mortal::die);
            reactor.advance(Duration.ofMillis(random.nextInt(200)));
            assertThat(listed(lasting, random.nextInt(1, 20))).containsAllEntriesOf(untouched);
            reactor.advance(Duration.ofSeconds(10));

            Map<Bytes, Bytes> found = listed(lasting, 50);
            changing.forEach(column -> model.compute(column, (_, _) -> found.get(column)));
            changing.clear();
            assertThat(found).isEqualTo(model);
        }
        assertThat(segments()).isNotEmpty();
        assertThat(isMiscounted(lasting)).isFalse();
        check(lasting);
    }

    @Test
    void aVersionThatMovesBetweenTheSectionsIsAlwaysInOneOfThem() {
        Gateway writer = withVersions(1, 300);
        Gateway reader = new Gateway(new Random(2));
        List<Bytes> values = List.copyOf(model.values());
        CompletableFuture<Void> promotions = AsyncLoop.each(
                model.entrySet(),
                version -> writer.table
                        .scanUpTo(TableSection.VERSION, KEY, Bytes.EMPTY, KEY, 1)
                        .thenCompose(page -> {
                            assertThat(page.entries())
                                    .containsExactly(new Table.Entry(KEY, version.getKey(), version.getValue()));
                            return writer.table.commit(new RowCompareAndSet(KEY)
                                    .remove(cell(version.getKey()), version.getValue())
                                    .put(CURRENT, version.getValue()));
                        }));
        for (ScanPosition from = ScanPosition.start(TableSection.VERSION); !promotions.isDone(); ) {
            VersionPage page = get(reader.table.scanVersions(from.row(), from.column(), 3));
            assertThat(values)
                    .containsSequence(
                            page.entries().stream().map(Table.Entry::value).toList());
            from = page.entries().size() == 1 ? Objects.requireNonNullElse(page.next(), from) : from;
        }
        promotions.join();
        reactor.advance(Duration.ofSeconds(10));
        assertThat(segments()).isEmpty();
    }

    @Test
    void aNewVersionDoesNotReadTheOldOnesAgain() {
        Gateway gateway = new Gateway(new Random(1), SETTINGS.withShardBytes(256 << 10));
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        int count = 10_000;
        IntStream.range(0, count)
                .forEach(_ -> get(gateway.table.commit(new RowCompareAndSet(KEY).put(cell(newColumn()), KEY))));

        assertThat(gateway.access.pairsRead).isLessThan(4L * count);
        assertThat(listed(gateway, 1000)).hasSize(count);
        assertThat(objects.values()).allMatch(omap -> omap.size() < 700);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingRemainsOfATableWhoseCompactionWasInterrupted(long seed) {
        Gateway mortal = withVersions(seed, 30);
        inBackground(
                AsyncLoop.whileTrue(() -> change(mortal, newColumn(), false).thenApply(_ -> true)));
        reactor.advance(Duration.ofMillis(mortal.random.nextInt(400)));
        mortal.die();
        settle();
        get(new RadosTableLifecycle(new Gateway(new Random(0)).access, TABLE).drop());
        assertThat(objects).isEmpty();
    }

    @Test
    void aLostSegmentIsReportedAndCostsOnlyItsVersions() {
        Gateway gateway = withVersions(1, 100);
        requireNonNull(objects.remove(segments().getFirst())).values().forEach(model.values()::remove);

        assertThatThrownBy(() -> listed(gateway, 10)).hasCauseInstanceOf(StoreException.Damaged.class);
        assertThat(get(gateway.repair.isDamagedAt(TABLE, KEY, true))).isTrue();
        assertThat(get(gateway.repair.findDamage(TABLE, () -> {})))
                .singleElement()
                .matches(range -> range.contains(KEY));
        assertThat(get(gateway.repair.beginRebuild(TABLE, true, () -> {}))).isEmpty();

        get(gateway.repair.giveUpSegments(TABLE, false, CompletableFuture::allOf));
        assertThat(listed(gateway, 10)).isEqualTo(model);
        assertThat(isMiscounted(gateway)).isTrue();
    }

    @Test
    void theRebuildOfALostShardRemovesItsSegments() {
        Gateway gateway = withVersions(1, 100);
        objects.remove(ShardMap.firstObject(TABLE));
        assertThat(segments()).isNotEmpty();
        get(gateway.repair.beginRebuild(TABLE, false, () -> {}));
        assertThat(segments()).isEmpty();
    }
}
