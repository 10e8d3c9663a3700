package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.overflow.OverflowKeys;
import io.spirula.rgw.store.rados.overflow.OverflowOmapStore;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A commit that compares or removes noncurrent versions, which may be in overflow segments. It first assumes that the
 * row has no segments. If that attempt fails, it reads the row, and translates the change to the stored entries.
 *
 * @param send commits a change of the stored entries
 */
record OverflowCommit(
        RadosStoreContext context,
        ShardMap shards,
        RowCompareAndSet change,
        Function<OmapChange, CompletableFuture<Boolean>> send) {
    private static final RetryBackoff RETRY = RetryBackoff.doubling(Duration.ofMillis(1), Duration.ofMillis(100));

    CompletableFuture<Boolean> run() {
        OmapChange direct = new OmapChange(change);
        if (!hasVersion(direct.expected.keySet()) && !hasVersion(direct.removed)) {
            return send.apply(direct);
        }
        direct.expected.put(OverflowKeys.generation(direct.row), Bytes.EMPTY);
        RetryBackoff.Retries retries = RETRY.start(
                context.reactor().clock(), context.random(), context.settings().timeout());
        return send.apply(direct)
                .thenCompose(held -> held
                        ? ShortCircuitSteps.done(true)
                        : AsyncLoop.retry(number -> {
                            if (retries.isExpired()) {
                                throw new StoreException(
                                        "table '" + shards.table + "': the versions of a key keep changing");
                            }
                            return number == 0
                                    ? attempt()
                                    : AsyncLoop.pause(context.reactor(), retries.next())
                                            .thenCompose(x -> attempt());
                        }));
    }

    private static boolean hasVersion(Set<Bytes> keys) {
        return keys.stream().anyMatch(OverflowKeys::isVersion);
    }

    private CompletableFuture<AttemptOutcome<Boolean>> attempt() {
        OmapChange commit = new OmapChange(change);
        Set<Bytes> keys = new TreeSet<>(commit.expected.keySet());
        commit.removed.stream().filter(OverflowKeys::isVersion).forEach(keys::add);
        return new ShardRoutedCall<OverflowOmapStore.Layers>(
                        shards,
                        commit.row,
                        context,
                        shard -> shards.objects()
                                .readLayers(shard.object, keys, commit.removed)
                                .thenApply(layers -> {
                                    ShardState state = layers.inShard().state();
                                    context.resharder().recordState(shards, shard, state);
                                    return AttemptOutcome.doneIf(state.serves(commit.row, shards.table), layers);
                                }))
                .start()
                .thenCompose(layers -> {
                    if (!commit.isExpected(layers.merged())) {
                        return CompletableFuture.completedFuture(AttemptOutcome.done(false));
                    }
                    keys.stream().filter(OverflowKeys::isVersion).forEach(key -> translate(commit, key, layers));
                    Bytes generation = OverflowKeys.generation(commit.row);
                    commit.expected.put(generation, layers.inShard().get(generation));
                    return send.apply(commit).thenApply(held -> {
                        if (held && commit.values.containsValue(OmapValues.TOMBSTONE)) {
                            shards.find(commit.row).compactor(context, shards).addedTombstone(commit.row);
                        }
                        return AttemptOutcome.doneIf(held, true);
                    });
                });
    }

    private static void translate(OmapChange commit, Bytes key, OverflowOmapStore.Layers layers) {
        Bytes stored = layers.inShard().get(key);
        if (commit.removed.contains(key) || commit.values.containsKey(key)) {
            commit.weight += OmapChange.weight(key, commit.expected.getOrDefault(key, Bytes.EMPTY))
                    - OmapChange.weight(key, stored);
        }
        commit.expected.put(key, stored);
        if (layers.inSegments().containsKey(key) && commit.removed.remove(key)) {
            commit.values.put(key, OmapValues.TOMBSTONE);
            commit.weight += OmapChange.weight(key, OmapValues.TOMBSTONE);
        }
    }
}
