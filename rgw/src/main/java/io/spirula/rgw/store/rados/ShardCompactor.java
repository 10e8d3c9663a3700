package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.overflow.RowCompaction;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs this reactor's {@linkplain RowCompaction compactions} for the rows of one shard, one at a time. */
final class ShardCompactor {
    /** The time for which tombstones are collected before their segments are rewritten. */
    private static final Duration PURGE_DELAY = Duration.ofSeconds(2);

    /** The most rows that wait for a purge. The tombstones of others stay until their next removal or spill. */
    private static final int MAX_WAITING = 256;

    private final RadosStoreContext context;
    private final ShardMap shards;
    private final Set<Bytes> waiting = new HashSet<>();
    private CompletableFuture<Void> latest = CompletableFuture.allOf();
    private boolean isSpilling;
    private boolean hasFailed;

    ShardCompactor(RadosStoreContext context, ShardMap shards) {
        this.context = context;
        this.shards = shards;
    }

    boolean isSpilling() {
        return isSpilling;
    }

    /**
     * Starts to move a row's older versions out of the shard. Returns false if the caller should try a split instead.
     */
    boolean spill(Bytes row) {
        if (hasFailed) {
            hasFailed = false;
            return false;
        }
        isSpilling = true;
        enqueue(() -> compaction(row).spill().whenComplete((done, error) -> {
            isSpilling = false;
            hasFailed = error != null || !done;
        }));
        return true;
    }

    void addedTombstone(Bytes row) {
        if (waiting.size() < MAX_WAITING && waiting.add(row)) {
            context.reactor()
                    .schedule(
                            PURGE_DELAY,
                            () -> enqueue(() -> {
                                waiting.remove(row);
                                return compaction(row).purge();
                            }));
        }
    }

    private void enqueue(Supplier<CompletableFuture<Boolean>> work) {
        latest = latest.thenCompose(x -> context.resharder().isClosed()
                ? CompletableFuture.allOf()
                : context.resharder()
                        .background()
                        .run(
                                "compact the versions of a key in table " + shards.table,
                                () -> work.get()
                                        .exceptionallyCompose(
                                                RadosErrors.ifMissing(() -> ShortCircuitSteps.done(false)))));
    }

    private RowCompaction compaction(Bytes row) {
        return new RowCompaction(
                shards.table,
                new RoutedRow(context, shards, row),
                shards.objects().stored(),
                context.random(),
                context.settings().shardBytes());
    }

    private record RoutedRow(RadosStoreContext context, ShardMap shards, Bytes row) implements RowCompaction.StoredRow {
        @Override
        public CompletableFuture<List<ShardOmapStore.Page>> list(List<ShardOmapStore.PageRequest> requests) {
            return new ShardRoutedCall<List<ShardOmapStore.Page>>(
                            shards,
                            row,
                            context,
                            shard -> shards.objects()
                                    .stored()
                                    .list(shard.object, requests)
                                    .thenApply(pages -> {
                                        ShardState state = pages.getFirst().state();
                                        context.resharder().recordState(shards, shard, state);
                                        return AttemptOutcome.doneIf(state.serves(row, shards.table), pages);
                                    }))
                    .start();
        }

        @Override
        public CompletableFuture<Boolean> compareAndSet(Map<Bytes, Bytes> expected, Map<Bytes, Bytes> values) {
            return new RadosTable(context, () -> shards).commit(shards, OmapChange.ofStored(row, expected, values));
        }
    }
}
