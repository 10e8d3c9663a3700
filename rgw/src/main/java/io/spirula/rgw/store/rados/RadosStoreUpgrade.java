package io.spirula.rgw.store.rados;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.librados.ListedObject;
import io.spirula.librados.ObjectCursor;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.StoreFormat;
import io.spirula.rgw.store.format.FormatGate;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds, follows and raises the format of a store. An upgrade is final once a shard of the root table has the mark of
 * {@link ShardFence}. Any gateway that sees such a mark completes an interrupted finalization.
 *
 * @param meta the shards in the metadata pool
 */
record RadosStoreUpgrade(RadosStoreContext context, FormatGate gate, RadosShardOmapStore meta) {
    private static final Logger LOG = LoggerFactory.getLogger(RadosStoreUpgrade.class);
    private static final Bytes ROOT = ShardMap.firstObject(GatewayStorageLayer.ROOT);
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final int SAMPLED_SHARDS = 32;

    /** Learns the format without writing anything. Returns false if the store is new, and so gets the newest one. */
    CompletableFuture<Boolean> detect(RadosShardOmapStore index) {
        return gate.load()
                .thenCompose(isRecorded -> readMark(meta, ROOT)
                        .thenCompose(hasRoot -> isRecorded || hasRoot ? completedFuture(true) : readSomeMarks(index)))
                .thenApply(exists -> {
                    if (!exists) {
                        gate.raise(StoreFormat.newest());
                    }
                    return exists;
                });
    }

    /** Reads a shard's state, whose mark raises the gate. Returns whether the shard is readable. */
    private static CompletableFuture<Boolean> readMark(ShardOmapStore shards, Bytes object) {
        return shards.state(object)
                .thenApply(state -> true)
                .exceptionallyCompose(RadosErrors.ifMissingOrDamaged(() -> completedFuture(false)));
    }

    /** Tells a new store from one that has lost its metadata. Returns whether the index pool has shards. */
    private static CompletableFuture<Boolean> readSomeMarks(RadosShardOmapStore index) {
        return AsyncLoop.<ObjectCursor, List<ListedObject>>iterate(
                        ObjectCursor.START,
                        cursor -> index.io()
                                .list(cursor, SAMPLED_SHARDS)
                                .thenApply(page ->
                                        page.objects().isEmpty() && !page.next().isEnd()
                                                ? LoopStep.next(page.next())
                                                : LoopStep.last(page.objects())))
                .thenCompose(objects -> AsyncLoop.map(objects, object -> readMark(index, object.name())))
                .thenApply(readable -> readable.contains(true));
    }

    /** Polls the root table until the store has the newest format, or the driver is closed. */
    void follow() {
        if (gate.format() != StoreFormat.newest()) {
            context.reactor().schedule(POLL, this::poll);
        }
    }

    private void poll() {
        if (context.resharder().isClosed()) {
            return;
        }
        context.resharder()
                .background()
                .start(
                        "follow the format of the store",
                        () -> readMark(meta, ROOT)
                                .thenCompose(x -> gate.format() != StoreFormat.newest()
                                        ? CompletableFuture.allOf()
                                        : persist()
                                                .thenRun(() -> LOG.info(
                                                        "the store has the format {} now",
                                                        gate.format().release()))),
                        () -> {
                            if (gate.format() != StoreFormat.newest() || !gate.isRecorded()) {
                                context.reactor().schedule(POLL, this::poll);
                            }
                        });
    }

    /** Stores the format that this driver knows, unless it is stored already. The root table must exist. */
    CompletableFuture<Void> persist() {
        StoreFormat format = gate.format();
        return gate.isRecorded()
                ? CompletableFuture.allOf()
                : (format.includes(StoreFormat.V0_2) ? fenceRoot() : CompletableFuture.allOf())
                        .thenCompose(x -> gate.record(format))
                        .handle(RadosErrors::translate);
    }

    /** Raises the store to the newest format, unless a gateway of release 0.1 answers. */
    CompletableFuture<Void> finish() {
        return (gate.format() == StoreFormat.newest() ? CompletableFuture.allOf() : gate.requireNoOldGateway())
                .thenCompose(x -> {
                    gate.raise(StoreFormat.newest());
                    return persist();
                })
                .handle(RadosErrors::translate);
    }

    /** Marks the shards of the root table, beginning with the one that each program reads when it starts. */
    private CompletableFuture<Void> fenceRoot() {
        return fence(ROOT)
                .thenCompose(x -> meta.names(name -> name.startsWith(ShardMap.objectPrefix(GatewayStorageLayer.ROOT))))
                .thenCompose(others -> AsyncLoop.each(
                        others,
                        shard -> fence(shard)
                                .exceptionallyCompose(RadosErrors.ifMissingOrDamaged(CompletableFuture::allOf))));
    }

    private CompletableFuture<Void> fence(Bytes shard) {
        return AsyncLoop.whileTrue(() -> meta.state(shard)
                .thenCompose(state -> meta.write(shard, ShardWrite.of(state).state(state)))
                .thenApply(held -> !held));
    }
}
