package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures how long changes wait while a shard is split, in virtual time. */
@Tag(Tier.CI)
class ShardSplitWaitTest extends TableSimulation {
    /** Creates rows one after the other until a condition holds, and returns the longest time that one has taken. */
    private long longestWait(Gateway gateway, BooleanSupplier isOver) {
        long longest = 0;
        while (!isOver.getAsBoolean()) {
            long start = reactor.clock().nanoTime();
            get(gateway.create());
            longest = Math.max(longest, reactor.clock().nanoTime() - start);
        }
        return longest;
    }

    /** A request takes 2 ms on the average, and 40 ms at the most. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void writesDoNotWaitUntilALargeShardIsCopied(long seed) {
        Gateway writer = new Gateway(new Random(seed), SETTINGS.withShardBytes(1L << 40));
        Bytes body = Bytes.of("x".repeat(16 << 10));
        Map<Bytes, Bytes> entries = new TreeMap<>(Map.of(OmapKeys.STATE, ShardState.INITIAL.encode()));
        for (int i = 0; i < 0x4000; i++) {
            entries.put(
                    OmapKeys.of(Bytes.of(Integer.toHexString(0x10000 + 4 * i).substring(1)), BODY), body);
        }
        get(writer.access.create(ShardMap.firstObject(TABLE), entries));
        ShardMap map = new ShardMap(TABLE, writer.access, writer.random, 1);
        long start = reactor.clock().nanoTime();
        CompletableFuture<Boolean> split =
                new ShardSplit(writer.random, map, map.first()).split(ShardState.INITIAL, 0, 1 << 20);

        long longest = longestWait(writer, split::isDone);

        assertThat(split).isCompletedWithValue(true);
        assertThat(Duration.ofNanos(longest)).isLessThan(Duration.ofMillis(200));
        assertThat(Duration.ofNanos(reactor.clock().nanoTime() - start)).isGreaterThan(Duration.ofMillis(600));
        assertThat(objects).hasSize(2);
    }
}
