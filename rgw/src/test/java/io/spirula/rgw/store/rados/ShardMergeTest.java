package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests merges that are interrupted, cancelled and repeated at any time. */
class ShardMergeTest extends TableSimulation {
    private static final Bytes FIRST = ShardMap.firstObject(TABLE);
    private static final ShardState.ShardRef SECOND = new ShardState.ShardRef(Bytes.of("8"), Bytes.of("second"));
    private static final ShardState.ShardRef THIRD = new ShardState.ShardRef(Bytes.of("c"), Bytes.of("third"));

    private static ShardState open(ShardState.@Nullable ShardRef next) {
        return new ShardState(ShardState.Phase.OPEN, next, null);
    }

    private void createShards(Gateway gateway) {
        get(gateway.access.create(FIRST, Map.of(OmapKeys.STATE, open(SECOND).encode())));
        get(gateway.access.create(
                SECOND.object(), Map.of(OmapKeys.STATE, open(THIRD).encode())));
        get(gateway.access.create(
                THIRD.object(), Map.of(OmapKeys.STATE, open(null).encode())));
    }

    private ShardMerge merge(Gateway gateway) {
        ShardMap map = new ShardMap(TABLE, gateway.access, gateway.random, 1);
        return new ShardMerge(gateway.random, map, map.first());
    }

    private CompletableFuture<Boolean> begin(Gateway gateway) {
        return merge(gateway).merge(open(SECOND), SECOND, open(THIRD));
    }

    /** Begins, continues or cancels the merge of the first two shards, whatever state they are in. */
    private CompletableFuture<Boolean> disturb(Gateway gateway) {
        ShardState first = state(FIRST);
        ShardState second = state(SECOND.object());
        if (second.phase() == ShardState.Phase.MERGING && gateway.random.nextBoolean()) {
            return merge(gateway).reopen(SECOND.object(), second);
        }
        return first.phase() == ShardState.Phase.ABSORBING && gateway.random.nextBoolean()
                ? merge(gateway).finish(first)
                : begin(gateway); // perhaps with what was the state some time ago
    }

    @Test
    void aMergeThatDoesNotFitIntoThePoolLeavesBothShardsOpen() {
        Gateway gateway = new Gateway(new Random(1), SETTINGS.withShardBytes(1 << 30));
        createShards(gateway);
        gateway.start(20, 20);
        reactor.runUntil(Duration.ofMinutes(1), () -> gateway.clients == 0);
        gateway.access.isFull = true;

        assertThat(get(begin(gateway))).isFalse();

        assertThat(List.of(state(FIRST), state(SECOND.object()))).containsExactly(open(SECOND), open(THIRD));
        check(gateway);
    }

    @Test
    void shardsAreMergedWhileTheirRowsAreRemoved() {
        Gateway gateway = new Gateway(new Random(1));
        get(gateway.access.create(FIRST, Map.of(OmapKeys.STATE, ShardState.INITIAL.encode())));
        gateway.start(200, 0);
        reactor.runUntil(Duration.ofMinutes(1), () -> gateway.clients == 0);
        settle();
        int most = objects.size();
        while (confirmed.size() > 8) {
            gateway.start(confirmed.size() / 4, 100);
            reactor.runUntil(Duration.ofMinutes(1), () -> gateway.clients == 0);
        }
        settle();

        assertThat(objects).hasSizeLessThan(most / 4);
        check(gateway);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Tier.CI)
    void changesBetweenTwoAttemptsAreNotLost(long seed) {
        Random random = new Random(seed);
        RadosStoreSettings settings = SETTINGS.withShardBytes(1 << 30);
        Gateway gateway = new Gateway(new Random(random.nextLong()), settings);
        createShards(gateway);
        Gateway disturber = new Gateway(new Random(random.nextLong()), settings);
        gateway.start(200, 50);
        while (gateway.clients > 0 && objects.containsKey(SECOND.object())) {
            inBackground(disturb(disturber));
            long steps = random.nextInt(60);
            long[] step = {0};
            reactor.runUntil(Duration.ofMinutes(1), () -> gateway.clients == 0 || step[0]++ == steps);
        }
        reactor.runUntil(Duration.ofMinutes(1), () -> gateway.clients == 0);

        check(gateway);
        check(disturber);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingRemainsOfATableThatIsDroppedWhileShardsAreMerged(long seed) {
        Random random = new Random(seed);
        Gateway worker = new Gateway(new Random(random.nextLong()));
        Gateway other = new Gateway(new Random(random.nextLong()));
        createShards(worker);
        CompletableFuture<Boolean> merge = begin(worker);
        long steps = random.nextInt(30);
        long[] step = {0};
        reactor.runUntil(Duration.ofMinutes(1), () -> merge.isDone() || step[0]++ == steps);

        get(new RadosTableLifecycle(other.access, TABLE).drop());
        reactor.runUntil(Duration.ofMinutes(1), merge::isDone);
        assertThat(objects).isEmpty();
    }

    @Test
    void theRemovalOfPackedBodiesDoesNotRereadShardsThatStayTooLargeForAMerge() {
        Gateway gateway = new Gateway(new Random(1), SETTINGS.withShardBytes(1 << 20));
        createShards(gateway);
        List<Bytes> rows =
                IntStream.range(1000, 1600).mapToObj(i -> Bytes.of("" + i)).toList();
        rows.forEach(row -> get(
                gateway.table.commit(new RowCompareAndSet(row).put(CURRENT, row).put(BODY, Bytes.zeros(500)))));
        settle();
        long before = gateway.access.pairsRead;

        rows.forEach(row -> get(gateway.table.commit(new RowCompareAndSet(row).removeOfSize(BODY, 500))));

        assertThat(gateway.access.pairsRead - before).isLessThan(rows.size());
    }
}
