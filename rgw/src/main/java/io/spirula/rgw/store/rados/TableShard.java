package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.rados.omap.ShardState;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's cached view of one shard of a table. It may be stale, so every operation checks it against the stored
 * state.
 */
final class TableShard {
    final Bytes row;
    final Bytes object;
    /** The shard's last known or assumed state; null if it is unknown. */
    @Nullable
    ShardState state;

    private @Nullable ShardReadBatcher reader;
    private @Nullable ShardWriteBatcher writer;
    private @Nullable ShardCompactor compactor;

    /** The size in bytes at which the shard was last read and could not be split; 0 if it has been small since. */
    long indivisibleBytes;

    /** The estimated bytes that this gateway may still add before it checks whether the shard must be split. */
    long bytesUntilSplitCheck;

    /** The estimated bytes that this gateway has removed since it last checked whether the shard can be merged. */
    long bytesRemoved;

    /** True if these removals include deletions, which may free more than they subtract from the size estimate. */
    boolean hasDeletions;

    /** True while this gateway measures, splits, merges or watches the shard. */
    boolean busy;

    /**
     * Creates the cached view of the shard that {@code link} refers to.
     *
     * @param state the shard's assumed state; null if it is unknown
     */
    TableShard(ShardState.ShardRef link, @Nullable ShardState state, long bytesUntilSplitCheck) {
        row = link.row();
        object = link.object();
        this.state = state;
        this.bytesUntilSplitCheck = bytesUntilSplitCheck;
    }

    ShardState.ShardRef link() {
        return new ShardState.ShardRef(row, object);
    }

    ShardReadBatcher reader(RadosStoreContext context, ShardMap shards) {
        if (reader == null) {
            reader = new ShardReadBatcher(
                    context.reactor(), keys -> shards.objects().read(object, keys));
        }
        return reader;
    }

    ShardWriteBatcher writer(RadosStoreContext context, ShardMap shards) {
        if (writer == null) {
            writer = new ShardWriteBatcher(context, shards, this);
            compactor = compactor(context, shards);
        }
        return writer;
    }

    /** Returns whether this shard is the whole table if it has a state. Such a table has no summary. */
    boolean isOnlyShard(ShardState assumed) {
        return row.isEmpty() && assumed.next() == null;
    }

    ShardCompactor compactor(RadosStoreContext context, ShardMap shards) {
        if (compactor == null) {
            compactor = new ShardCompactor(context, shards);
        }
        return compactor;
    }

    /** Calls {@link ShardCompactor#spill} if this reactor writes to the shard, and returns false otherwise. */
    boolean spill(Bytes largeRow) {
        return compactor != null && compactor.spill(largeRow);
    }

    boolean isSpilling() {
        return compactor != null && compactor.isSpilling();
    }
}
