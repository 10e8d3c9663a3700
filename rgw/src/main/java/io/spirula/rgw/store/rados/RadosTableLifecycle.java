package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.overflow.SegmentInventory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Creates and removes the RADOS objects (shards) of a table. */
record RadosTableLifecycle(ShardOmapStore objects, Bytes first) {
    private static final Map<Bytes, Bytes> IS_NEW = Map.of(OmapKeys.STATE, ShardState.INITIAL.encode());

    private static final ShardState REMOVED = new ShardState(Phase.DROPPED, null, null);
    private static final List<ShardState> ONLY_SHARD = List.of(ShardState.INITIAL, ShardState.INITIAL.in(Phase.SEALED));

    RadosTableLifecycle(ShardOmapStore objects, String table) {
        this(objects, ShardMap.firstObject(table));
    }

    /** Creates the table if it does not exist. First finishes an interrupted removal of an older table of this name. */
    CompletableFuture<Void> create() {
        return objects.create(first, IS_NEW).thenCompose(created -> created ? CompletableFuture.allOf() : existing());
    }

    private CompletableFuture<Void> existing() {
        return objects.state(first)
                .thenCompose(found ->
                        found.phase() == Phase.DROPPED ? drop().thenCompose(v -> create()) : CompletableFuture.allOf())
                .exceptionallyCompose(RadosErrors.ifMissing(this::create)); // it was dropped since
    }

    /** Removes the table. A table of one shard without overflow segments needs one write. */
    CompletableFuture<Void> drop() {
        return objects.state(first)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, REMOVED))
                .thenCompose(state -> ONLY_SHARD.contains(state)
                        ? segments(first)
                                .thenCompose(found ->
                                        found.isEmpty() ? objects.remove(first, state) : ShortCircuitSteps.done(false))
                        : ShortCircuitSteps.done(false))
                .thenCompose(removed -> removed ? CompletableFuture.allOf() : dropAll())
                .exceptionallyCompose(RadosErrors.ifMissing(CompletableFuture::allOf));
    }

    private record DroppedShard(Bytes object, ShardState state) {}

    /**
     * Marks all shards DROPPED, so that splits and merges stop, and then removes them from last to first. If that is
     * interrupted, the remaining shards are still linked from the first.
     */
    private CompletableFuture<Void> dropAll() {
        Deque<DroppedShard> marked = new ArrayDeque<>();
        Deque<Bytes> found = new ArrayDeque<>(List.of(first));
        Set<Bytes> known = new HashSet<>(found);
        return AsyncLoop.whileTrue(() -> mark(found.remove(), marked).thenApply(state -> {
                    Stream.of(state.next(), state.moving())
                            .filter(link -> link != null && known.add(link.object()))
                            .forEach(link -> found.add(link.object()));
                    return !found.isEmpty();
                }))
                .thenCompose(v -> AsyncLoop.each(
                        marked,
                        shard -> segments(shard.object)
                                .thenCompose(names -> removeSegments(shard, names))
                                .thenCompose(x -> objects.remove(shard.object, shard.state))));
    }

    /** Removes segments that were listed in a shard, unless the table has been created again since it was marked. */
    private CompletableFuture<Void> removeSegments(DroppedShard shard, List<Bytes> names) {
        return names.isEmpty()
                ? CompletableFuture.allOf()
                : objects.state(shard.object)
                        .thenCompose(state -> AsyncLoop.each(
                                state.phase() == Phase.DROPPED ? names : List.<Bytes>of(), objects::discard));
    }

    /** Returns the overflow segments of a shard, as far as it can be read. */
    private CompletableFuture<List<Bytes>> segments(Bytes shard) {
        return new SegmentInventory(objects)
                .objectsOf(shard)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, List.of()));
    }

    /**
     * Marks a shard as DROPPED while its table is being removed. Returns the shard's new state, whose links lead to the
     * following shards. If the shard's object is already gone or unreadable, the returned state has no links.
     */
    private CompletableFuture<ShardState> mark(Bytes object, Deque<DroppedShard> marked) {
        return objects.read(object, Set.of(OmapKeys.MERGED_STATE))
                .thenCompose(found -> {
                    ShardState state = found.state();
                    Bytes merged = found.get(OmapKeys.MERGED_STATE);
                    // The next shard may already be missing, so this one must also lead to the one behind it.
                    ShardRef other = merged.isEmpty()
                            ? state.moving()
                            : ShardState.decode(merged).next();
                    ShardState dropped = new ShardState(Phase.DROPPED, state.next(), other);
                    return objects.write(object, ShardWrite.of(state).state(dropped))
                            .thenCompose(done -> {
                                if (!done) {
                                    return mark(object, marked);
                                }
                                marked.push(new DroppedShard(object, dropped));
                                return CompletableFuture.completedFuture(dropped);
                            });
                })
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Damaged.class,
                        () -> objects.discard(object).thenApply(v -> REMOVED)))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> CompletableFuture.completedFuture(REMOVED)));
    }
}
