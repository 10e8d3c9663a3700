package io.spirula.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.it.support.Tier;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cost and the safety of creating and deleting buckets on a simulated cluster. */
@Tag(Tier.CI)
class BucketCreationTest extends GatewayStoreScenario {
    private final Gateway gateway = new Gateway();

    private static CompletableFuture<@Nullable Bucket> create(Gateway by, String name) {
        Bucket draft = new Bucket("", name, "", "alice", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        return by.layer.buckets().create(draft);
    }

    private CompletableFuture<Void> createAndDelete(int number) {
        return create(gateway, "b" + number)
                .thenCompose(bucket -> gateway.layer.buckets().remove(requireNonNull(bucket)));
    }

    private static List<Integer> upTo(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private void collectGarbage() {
        get(gateway.layer.storage().garbageCollector().collect(true));
    }

    private long writes() {
        long sum = 0;
        for (var osd : cluster.osds()) {
            for (String name : List.of("op_w", "op_rw")) {
                Bytes json =
                        Json.render(Json.written(out -> osd.daemon().counters().dump("osd", name, out)), "json");
                sum += Long.parseLong(json.utf8().replaceAll("[^0-9]", ""));
            }
        }
        return sum;
    }

    /** Returns the number of RADOS writes of some work, including those of the next five seconds. */
    private long writesOf(Runnable work) {
        simulation.runFor(Duration.ofSeconds(5));
        long before = writes();
        work.run();
        simulation.runFor(Duration.ofSeconds(5));
        return writes() - before;
    }

    @Test
    void aCreationAndADeletionTakeThreeWritesEachAndShareTheirDrain() {
        get(createAndDelete(0));
        int drain = 2;
        assertThat(writesOf(() -> get(AsyncLoop.each(upTo(5), this::createAndDelete))))
                .isEqualTo(5 * 6 + drain);
    }

    @Test
    void garbageCollectionTakesOneWriteForEachIndex() {
        get(AsyncLoop.each(upTo(20), this::createAndDelete));
        assertThat(writesOf(this::collectGarbage)).isBetween(20L, 30L);
        assertThat(names(pool(GatewayPools.INDEX))).noneMatch(name -> name.contains(Bucket.tableOf("")));
    }

    @Test
    void concurrentRequestsShareCommitsAndOnlyOneGetsAName() {
        get(AsyncLoop.each(upTo(8), 8, this::createAndDelete));
        assertThat(writesOf(() -> get(AsyncLoop.each(upTo(8), 8, this::createAndDelete))))
                .isLessThan(8 * 5);

        var created = upTo(8).stream().map(n -> create(gateway, "name" + n % 4)).toList();
        assertThat(created.stream()
                        .map(this::get)
                        .filter(bucket -> bucket != null)
                        .map(Bucket::name))
                .containsExactlyInAnyOrder("name0", "name1", "name2", "name3");
    }

    @Test
    void aGatewayThatDiesLeavesNoIndexWithoutABucket() {
        boolean died = true;
        for (int events = 0; died; events += 3) {
            Gateway mortal = new Gateway();
            get(create(mortal, "first" + events));
            died = mortal.diesDuring(create(mortal, "second" + events), events);
        }
        collectGarbage();
        List<Bucket> buckets = get(gateway.layer.buckets().list("", "", 1000));
        assertThat(names(pool(GatewayPools.INDEX)))
                .filteredOn(name -> name.contains(Bucket.tableOf("")))
                .containsExactlyInAnyOrderElementsOf(buckets.stream()
                        .map(bucket -> "table." + bucket.table())
                        .toList());
    }

    @Test
    void anIdThatGarbageCollectionHasAbandonedIsNotUsed() {
        get(create(gateway, "first"));
        collectGarbage();
        Bucket second = requireNonNull(get(create(gateway, "second")));
        collectGarbage();
        assertThat(get(gateway.store.table(second.table()).counters())).isEmpty();
    }

    @Test
    void aWriteEitherPreventsTheSealOrFails() {
        Gateway other = new Gateway();
        Set<Boolean> outcomes = new HashSet<>();
        for (int events = 0; events < 40; events++) {
            String table = requireNonNull(get(create(gateway, "b" + events))).table();
            get(other.store.table(table).counters());
            var seal = gateway.store.table(table).seal(TableSection.CURRENT);
            upTo(events).forEach(n -> simulation.step());
            var write = other.store
                    .table(table)
                    .commit(new RowCompareAndSet(Bytes.of("key"))
                            .put(new CellAddress(TableSection.CURRENT), Bytes.of("v")))
                    .exceptionally(error -> false);
            assertThat(get(write)).isNotEqualTo(get(seal));
            outcomes.add(seal.join());
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void theDataPoolHasABucketAfterThreeSeconds() {
        Bucket bucket = get(create(gateway, "bucket"));
        simulation.runFor(Duration.ofSeconds(3));
        lose(GatewayPools.META, CONTROL);
        get(new StoreUser().store.metadataCopy().recover(Optional.empty(), true));
        assertThat(get(new Gateway().layer.buckets().find("", "bucket"))).isEqualTo(bucket);
    }
}
