package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Copies the entries of one shard to another during a split or merge. Reads the next page while it writes the current
 * one.
 */
final class ShardEntryCopier {
    private final ShardOmapStore objects;
    private final Bytes target;
    private final ShardState state;
    private final @Nullable Bytes tally;
    private long weight;

    /**
     * Creates a copier that writes entries to the shard object {@code target}.
     *
     * @param state the state that each write expects in the target shard
     * @param tally the omap key in the target that records the estimated size copied so far; null for none
     */
    ShardEntryCopier(ShardOmapStore objects, Bytes target, ShardState state, @Nullable Bytes tally) {
        this.objects = objects;
        this.target = target;
        this.state = state;
        this.tally = tally;
    }

    /** Returns the estimated size in bytes of the entries copied so far. */
    long weight() {
        return weight;
    }

    /** Copies all entries of a reader to the target shard. Returns false if the target's state has changed. */
    CompletableFuture<Boolean> write(ShardEntryReader source) {
        return AsyncLoop.iterate(
                source.next(),
                page -> page.thenCompose(entries -> {
                    if (entries.isEmpty()) {
                        return CompletableFuture.completedFuture(LoopStep.last(true));
                    }
                    CompletableFuture<Map<Bytes, Bytes>> following = source.next();
                    return objects.write(target, page(entries))
                            .thenApply(held -> held ? LoopStep.next(following) : LoopStep.last(false));
                }));
    }

    private ShardWrite page(Map<Bytes, Bytes> entries) {
        ShardWrite write = ShardWrite.of(state);
        List<Bytes> removed = new ArrayList<>();
        entries.forEach((key, value) -> {
            if (value.isEmpty()) {
                removed.add(key);
            } else {
                write.put(key, value);
                weight += ShardCounters.weight(key, value);
            }
        });
        if (tally != null) {
            write.put(tally, new ShardCounters(weight, Map.of()).encode());
        }
        return write.remove(removed);
    }
}
