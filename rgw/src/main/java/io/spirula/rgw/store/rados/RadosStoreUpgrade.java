package io.spirula.rgw.store.rados;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.librados.ListedObject;
import io.spirula.librados.ObjectCursor;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.format.FormatRecord;
import io.spirula.rgw.store.format.OldGatewaysException;
import io.spirula.rgw.store.format.ShardFence;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the format of a store, and raises that of an earlier release before this driver writes anything. The format is
 * raised once the root table's first shard has the current mark of {@link ShardFence}: no program of an earlier release
 * starts from then on. Each step may be repeated, also by several gateways at once. The record comes last, so the next
 * gateway completes what a crash has interrupted.
 */
final class RadosStoreUpgrade {
    private static final Bytes ROOT = ShardMap.firstObject(GatewayMetadata.ROOT);
    private static final int SAMPLED_SHARDS = 32;

    private final FormatRecord record;
    private final RadosShardOmapStore meta;
    private final RadosShardOmapStore index;
    private final CacheInvalidationChannel notices;
    private volatile boolean wasEmpty;
    private volatile boolean isPending;

    /** Whether the last look for gateways of earlier releases has found none. */
    private boolean isAlone;

    /** Creates the upgrade of a store from the shards of its metadata pool and of its index pool. */
    RadosStoreUpgrade(
            FormatRecord record,
            RadosShardOmapStore meta,
            RadosShardOmapStore index,
            CacheInvalidationChannel notices) {
        this.record = record;
        this.meta = meta;
        this.index = index;
        this.notices = notices;
    }

    /** Learns the format without writing anything. */
    CompletableFuture<Void> detect() {
        return record.load()
                .thenCompose(isRecorded -> isReadable(meta, ROOT)
                        .thenCompose(hasRoot -> isRecorded || hasRoot ? completedFuture(true) : hasShards()))
                .thenAccept(exists -> {
                    wasEmpty = !exists;
                    isPending = exists
                            && !record.isCurrent()
                            && !meta.fence().isMarked(ROOT)
                            && !index.fence().hasSeenMark();
                });
    }

    boolean wasEmpty() {
        return wasEmpty;
    }

    boolean isPending() {
        return isPending;
    }

    /** Reads a shard's state. Returns whether the shard is readable. */
    private static CompletableFuture<Boolean> isReadable(ShardOmapStore shards, Bytes object) {
        return shards.state(object)
                .thenApply(state -> true)
                .exceptionallyCompose(RadosErrors.ifMissingOrDamaged(() -> completedFuture(false)));
    }

    /** Tells a new store from one that has lost its metadata. Returns whether the index pool has shards. */
    private CompletableFuture<Boolean> hasShards() {
        return AsyncLoop.<ObjectCursor, List<ListedObject>>iterate(
                        ObjectCursor.START,
                        cursor -> index.io()
                                .list(cursor, SAMPLED_SHARDS)
                                .thenApply(page ->
                                        page.objects().isEmpty() && !page.next().isEnd()
                                                ? LoopStep.next(page.next())
                                                : LoopStep.last(page.objects())))
                .thenCompose(objects -> AsyncLoop.map(objects, object -> isReadable(index, object.name())))
                .thenApply(readable -> readable.contains(true));
    }

    /**
     * Fails while gateways of an earlier release still serve this store. The marks would make them fail all requests,
     * although they answer health probes, and nothing could undo that.
     */
    CompletableFuture<Void> requireNoOldGateway() {
        if (!isPending) {
            return CompletableFuture.allOf();
        }
        isAlone = false;
        return detect() // Another driver may have raised the format meanwhile.
                .thenCompose(x -> isPending
                        ? record.gatewayLevels().thenAccept(OldGatewaysException::throwIfAny)
                        : CompletableFuture.allOf())
                .thenRun(() -> isAlone = true)
                .handle(RadosErrors::translate);
    }

    /** Guards the change of a shard. Even a reader makes such changes, as when it completes an interrupted split. */
    CompletableFuture<Void> admitWrite() {
        return isAlone ? CompletableFuture.allOf() : requireNoOldGateway();
    }

    /** Raises the format of a store whose root table exists. Only the first mark must find space. */
    CompletableFuture<Void> raise() {
        return (record.isCurrent() || meta.fence().isMarked(ROOT) ? CompletableFuture.allOf() : fence(ROOT))
                .handle(RadosErrors::translate)
                .exceptionallyCompose(RadosStoreUpgrade::explainIfFull)
                .thenCompose(x -> {
                    isPending = false;
                    // Clients need a gateway to free space.
                    return complete().exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class));
                });
    }

    private static CompletableFuture<Void> explainIfFull(Throwable error) {
        StoreException failure = RadosErrors.of(error);
        String advice =
                "there is no space to convert the store of an earlier release: raise the pool's quota or the full"
                        + " ratio once, until a gateway has started (" + failure.getMessage() + ")";
        return CompletableFuture.failedFuture(
                failure instanceof StoreException.Full ? new StoreException.Full(advice) : failure);
    }

    /** Marks all shards of the root table, and records the format, unless that is done. */
    CompletableFuture<Void> complete() {
        return record.isCurrent()
                ? CompletableFuture.allOf()
                : fence(ROOT)
                        // An old gateway that has started just before the mark must not serve from its cache.
                        .thenCompose(x -> wasEmpty ? CompletableFuture.allOf() : notices.send(Bytes.EMPTY))
                        .thenCompose(
                                x -> meta.names(name -> name.startsWith(ShardMap.objectPrefix(GatewayMetadata.ROOT))))
                        .thenCompose(others -> AsyncLoop.each(
                                others,
                                shard -> fence(shard)
                                        .exceptionallyCompose(
                                                RadosErrors.ifMissingOrDamaged(CompletableFuture::allOf))))
                        .thenCompose(x -> record.recordCurrent())
                        .handle(RadosErrors::translate);
    }

    private CompletableFuture<Void> fence(Bytes shard) {
        return AsyncLoop.whileTrue(() -> meta.state(shard)
                .thenCompose(state -> meta.write(shard, ShardWrite.of(state).state(state)))
                .thenApply(held -> !held));
    }
}
