package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import org.jspecify.annotations.Nullable;

/** This gateway's knowledge of a shard. It may be out of date: every operation on the shard checks it. */
final class Shard {
    final Bytes row;
    final Bytes object;
    /** The state that was seen last, or is presumed. */
    @Nullable
    ShardState state;

    private @Nullable ShardWriter writer;

    /** The weight that this gateway may still add before it must look at the shard's total weight. */
    long allowance;

    /** The weight that this gateway has removed since it last looked whether the shard can be merged. */
    long decline;

    /** True while this gateway measures, splits, merges or watches the shard. */
    boolean busy;

    /** @param state the presumed state; null if there is nothing to presume */
    Shard(ShardState.Link link, @Nullable ShardState state, long allowance) {
        row = link.row();
        object = link.object();
        this.state = state;
        this.allowance = allowance;
    }

    ShardState.Link link() {
        return new ShardState.Link(row, object);
    }

    ShardWriter writer(RadosStoreContext context, ShardMap shards) {
        if (writer == null) {
            writer = new ShardWriter(context, shards, this);
        }
        return writer;
    }
}
