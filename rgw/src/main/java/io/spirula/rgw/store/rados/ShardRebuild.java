package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.StoreRepair.DamageKind;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.rados.ShardInspection.DamagedShard;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Fills the replacement of a damaged shard. The replacement has the old object's name, so that the link to it stays
 * valid, and refuses clients in the phase REBUILDING. When it is half full, the remaining rows get a new shard in that
 * phase, and the filled one is opened. So no shard grows too large, and an interruption costs at most one shard's work.
 * The state names the new shard in advance, so that a later attempt can remove it.
 */
final class ShardRebuild implements StoreRepair.RangeRebuild {
    private static final long BATCH_WEIGHT = 1 << 20;
    private static final Bytes TALLY = Bytes.concat(List.of(OmapKeys.TALLIES, Bytes.of("rebuilt")));

    private final ShardMap shards;
    private final ShardOmapStore objects;
    private final DamagedRange range;

    private final long shardBytes;
    private final Map<Bytes, Bytes> batch = new HashMap<>();
    private ShardState state;
    private Bytes object;
    private Bytes lastRow;
    private ShardCounters tally = ShardCounters.ZERO;
    private long writtenWeight;

    private ShardRebuild(ShardMap shards, DamagedShard damaged, ShardState state, long shardBytes) {
        this.shards = shards;
        this.state = state;
        this.shardBytes = shardBytes;
        objects = shards.objects();
        range = damaged.range();
        object = damaged.shard().object();
        lastRow = range.from();
    }

    /** Replaces a damaged shard with an empty one, or empties the shard of an earlier rebuild and takes it over. */
    static CompletableFuture<StoreRepair.RangeRebuild> begin(ShardMap shards, DamagedShard damaged, long shardBytes) {
        ShardOmapStore objects = shards.objects();
        ShardRef shard = damaged.shard();
        Bytes run = shards.newObject();
        CompletableFuture<ShardState> begun;
        if (damaged.kind() == DamageKind.REBUILDING) {
            begun = objects.state(shard.object()).thenCompose(old -> {
                require(old.phase() == Phase.REBUILDING && Objects.equals(old.next(), damaged.next()));
                ShardRef name =
                        new ShardRef(Objects.requireNonNull(old.moving()).row(), run);
                ShardState own = new ShardState(Phase.REBUILDING, old.next(), name);
                ShardWrite write =
                        ShardWrite.of(old).state(own).removeRows(Bytes.EMPTY).remove(List.of(TALLY));
                return removeUnlinked(objects, old.moving().object())
                        .thenCompose(x -> objects.write(shard.object(), write))
                        .thenAccept(ShardRebuild::require)
                        .thenApply(x -> own);
            });
        } else {
            ShardState own = new ShardState(Phase.REBUILDING, damaged.next(), new ShardRef(run, run));
            begun = create(objects, shard, own).thenApply(x -> own);
        }
        return begun.thenApply(state -> new ShardRebuild(shards, damaged, state, shardBytes));
    }

    private static CompletableFuture<Boolean> removeUnlinked(ShardOmapStore objects, Bytes object) {
        return objects.state(object)
                .thenCompose(found -> found.phase() == Phase.REBUILDING
                        ? objects.remove(object, found)
                        : ShortCircuitSteps.done(false))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> ShortCircuitSteps.done(false)));
    }

    private static CompletableFuture<Void> create(ShardOmapStore objects, ShardRef shard, ShardState state) {
        return objects.create(shard.object(), Map.of(OmapKeys.STATE, state.encode(), OmapKeys.FIRST_ROW, shard.row()))
                .thenAccept(ShardRebuild::require);
    }

    private static void require(boolean held) {
        if (!held) {
            throw new StoreException("another repair has taken over the rebuild of the shard");
        }
    }

    @Override
    public DamagedRange range() {
        return range;
    }

    @Override
    public String lossId() {
        return Objects.requireNonNull(state.moving()).row().utf8();
    }

    @Override
    public CompletableFuture<Void> write(RowCompareAndSet change) {
        Bytes row = change.row();
        if (row.compareTo(lastRow) < 0 || !range.contains(row)) {
            throw new IllegalArgumentException("a row is out of order, or outside the rebuilt range");
        }
        boolean isFull = tally.weight() >= shardBytes / 2 && !row.equals(lastRow);
        lastRow = row;
        return (isFull ? continueInNewShard(row) : CompletableFuture.allOf()).thenCompose(x -> {
            OmapChange entries = new OmapChange(change);
            batch.putAll(entries.values);
            tally = tally.plus(entries.weight, entries.counters);
            return tally.weight() - writtenWeight < BATCH_WEIGHT ? CompletableFuture.allOf() : flush(state);
        });
    }

    private CompletableFuture<Void> continueInNewShard(Bytes row) {
        ShardRef names = Objects.requireNonNull(state.moving());
        ShardRef next = new ShardRef(row, names.object());
        ShardState following =
                new ShardState(Phase.REBUILDING, state.next(), new ShardRef(names.row(), shards.newObject()));
        return create(objects, next, following)
                .thenCompose(x -> flush(new ShardState(Phase.OPEN, next, null)))
                .thenRun(() -> {
                    object = next.object();
                    state = following;
                    tally = ShardCounters.ZERO;
                    writtenWeight = 0;
                });
    }

    @Override
    public CompletableFuture<Void> finish() {
        return flush(new ShardState(Phase.OPEN, state.next(), null));
    }

    private CompletableFuture<Void> flush(ShardState after) {
        ShardWrite write = ShardWrite.of(state).state(after).put(batch).put(TALLY, tally.encode());
        batch.clear();
        writtenWeight = tally.weight();
        return objects.write(object, write).thenAccept(ShardRebuild::require);
    }
}
