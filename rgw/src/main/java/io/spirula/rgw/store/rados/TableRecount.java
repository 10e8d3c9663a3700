package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks or corrects counters of a table while gateways write to it. A split leaves all tallies in the lower shard, so
 * a lost shard takes the counts of other shards' entries with it.
 *
 * <p>For a correction, each shard in turn blocks writes in the phase SEALING, and gets a tally that makes its counters
 * equal to the sums over its own entries. If this process dies meanwhile, a gateway opens the shard again, as after an
 * abandoned seal.
 *
 * @param shards a map that nothing else uses
 * @param amounts returns the amounts that the value of an entry adds to the counters, for each counted section
 */
record TableRecount(
        RadosStoreContext context,
        ShardMap shards,
        Set<String> counters,
        Map<TableSection, Function<Bytes, Map<String, Long>>> amounts) {
    private static final int MAX_ATTEMPTS = 20;

    /** The number of times that a mere check blocks a shard, if waiting writers open it before it is counted. */
    private static final int MAX_BLOCKS_OF_CHECK = 2;

    /**
     * The result of counting one shard.
     *
     * @param state the state that the shard had meanwhile
     * @param missing the sums over its entries minus its tallies, without zeros
     */
    private record CountedShard(ShardState state, Map<String, Long> missing) {}

    CompletableFuture<Void> correct(Runnable afterShard) {
        return countAll(
                        shard -> countBlocked(shard, true),
                        () -> CompletableFuture.allOf().thenRun(afterShard))
                .thenAccept(x -> {});
    }

    /**
     * Returns whether the counters differ from the sums over all entries. The shards may be counted at different times,
     * because a commit changes the entries and the tallies of its shard alike.
     */
    CompletableFuture<Boolean> findsDifference(Supplier<CompletableFuture<?>> afterShard) {
        return countAll(this::countIfIdle, afterShard)
                .thenApply(missing -> missing.values().stream().anyMatch(amount -> amount != 0));
    }

    /**
     * Counts all shards, and adds up their differences. Starts again if one was merged away, because its tallies have
     * then moved.
     */
    private CompletableFuture<Map<String, Long>> countAll(
            Function<TableShard, CompletableFuture<CountedShard>> count, Supplier<CompletableFuture<?>> afterShard) {
        return AsyncLoop.retry(number -> {
            requireAttempts(number);
            shards.reset();
            Map<String, Long> missing = new TreeMap<>();
            return AsyncLoop.follow(
                            shards.first(),
                            shard -> count.apply(shard).thenCompose(counted -> {
                                counted.missing.forEach((name, amount) -> missing.merge(name, amount, Long::sum));
                                return afterShard
                                        .get()
                                        .thenApply(x -> Optional.ofNullable(counted.state.next())
                                                .map(shards::follow));
                            }))
                    .thenApply(x -> AttemptOutcome.done(missing))
                    .exceptionallyCompose(
                            RadosErrors.ifMissing(() -> CompletableFuture.completedFuture(AttemptOutcome.again())));
        });
    }

    private void requireAttempts(int number) {
        if (number == MAX_ATTEMPTS) {
            throw new StoreException("table '" + shards.table + "' cannot be counted: its shards keep changing");
        }
    }

    /** Counts a shard without writing to it. Counts it again with its writes blocked if it has changed meanwhile. */
    private CompletableFuture<CountedShard> countIfIdle(TableShard shard) {
        return shards.objects()
                .list(shard.object, Bytes.EMPTY, OmapKeys.STATE, 1)
                .thenCompose(before -> before.state().phase() != Phase.OPEN
                        ? countBlocked(shard, false)
                        : difference(shard)
                                .thenCompose(missing -> before.revision()
                                        .isCurrent()
                                        .thenCompose(isIdle -> isIdle
                                                ? CompletableFuture.completedFuture(
                                                        new CountedShard(before.state(), missing))
                                                : countBlocked(shard, false))));
    }

    private CompletableFuture<CountedShard> countBlocked(TableShard shard, boolean corrects) {
        ShardOmapStore objects = shards.objects();
        List<CountedShard> counts = new ArrayList<>();
        return AsyncLoop.retry(number -> objects.state(shard.object).thenCompose(state -> {
            requireAttempts(number);
            state.requireIntact(shards.table);
            if (!corrects && counts.size() == MAX_BLOCKS_OF_CHECK) {
                throw new StoreException("table '" + shards.table
                        + "' cannot be counted: reading a shard takes longer than its writes may wait");
            }
            if (state.isTransient()) { // Two counts that took over from each other would never end.
                return context.resharder().watch(shards, shard, state).thenApply(x -> AttemptOutcome.again());
            }
            if (state.phase() != Phase.OPEN) { // The table is about to be removed.
                return CompletableFuture.completedFuture(AttemptOutcome.done(new CountedShard(state, Map.of())));
            }
            ShardState blocked =
                    new ShardState(Phase.SEALING, state.next(), new ShardRef(Bytes.EMPTY, shards.newObject()));
            return ShortCircuitSteps.run(
                            () -> objects.write(
                                    shard.object, ShardWrite.of(state).state(blocked)),
                            () -> difference(shard).thenCompose(found -> {
                                counts.add(new CountedShard(state, found));
                                ShardWrite reopen = ShardWrite.of(blocked).state(state);
                                if (corrects && !found.isEmpty()) {
                                    reopen.put(
                                            ShardCounters.newKey(context.random()),
                                            new ShardCounters(0, found).encode());
                                }
                                return objects.write(shard.object, reopen);
                            }))
                    .thenApply(held -> held ? AttemptOutcome.done(counts.getLast()) : AttemptOutcome.again());
        }));
    }

    /** Returns the amounts that a shard's tallies lack, without zeros. */
    private CompletableFuture<Map<String, Long>> difference(TableShard shard) {
        Map<String, Long> missing = new TreeMap<>();
        Function<TableSection, CompletableFuture<ShardState>> add = section -> shards.objects()
                .listAll(
                        shard.object,
                        Bytes.wrap(new byte[] {section.code()}),
                        page -> page.pairs().stream()
                                .filter(pair -> !pair.getValue().equals(OmapValues.TOMBSTONE))
                                .forEach(pair -> Objects.requireNonNull(amounts.get(section))
                                        .apply(OmapValues.decode(pair.getValue()))
                                        .forEach((name, amount) -> missing.merge(name, amount, Long::sum))));
        return AsyncLoop.each(new TreeSet<>(amounts.keySet()), add)
                .thenCompose(x -> new ShardCountersReader(shards.objects(), context.random()).shard(shard.object))
                .thenApply(stored -> {
                    stored.tally().counters().forEach((name, amount) -> missing.merge(name, -amount, Long::sum));
                    missing.entrySet().removeIf(e -> e.getValue() == 0 || !counters.contains(e.getKey()));
                    return missing;
                });
    }
}
