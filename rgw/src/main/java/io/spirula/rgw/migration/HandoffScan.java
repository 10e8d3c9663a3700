package io.spirula.rgw.migration;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.stream.DeferredFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the handoff pool, and finds the moves that take its data to the pools of its storage classes. Each blob names
 * its key, so the cost follows the writes of the outage, and not the size of the buckets.
 */
final class HandoffScan {
    private static final int PARALLEL = 8;

    private final MigrationContext context;
    private final MigrationPlan plan;
    private final ObjectStorage storage;
    private final StoreRepair driver;

    /** The buckets by their ids, once a blob has needed one. */
    private @Nullable CompletableFuture<Map<String, Bucket>> buckets;

    private long listed;

    private record Row(String bucketId, Bytes key) {}

    HandoffScan(MigrationContext context, MigrationPlan plan) {
        this.context = context;
        this.plan = plan;
        storage = context.storage();
        driver = storage.store().repair().orElseThrow();
    }

    /** Returns the number of objects that the listing has found. */
    long listed() {
        return listed;
    }

    CompletableFuture<Void> run(Function<List<PendingMove>, CompletableFuture<?>> visitor) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(AsyncLoop.follow(
                Bytes.EMPTY,
                cursor -> driver.listBlobs(GatewayPools.HANDOFF_PLACE, "", cursor)
                        .thenCompose(page -> {
                            listed += page.examined();
                            List<PendingMove> moves = new ArrayList<>();
                            Set<Row> rows = new HashSet<>();
                            return AsyncLoop.each(
                                            page.ids(), PARALLEL, id -> failure.run(() -> examine(id, rows, moves)))
                                    .thenCompose(x -> visitor.apply(moves))
                                    .thenApply(x -> Optional.ofNullable(page.next()));
                        })));
    }

    private CompletableFuture<Void> examine(String id, Set<Row> rows, List<PendingMove> moves) {
        if (PoolJournal.isPart(id)) {
            return AsyncLoop.each(
                    PoolJournal.bucketOfHead(id).stream().toList(),
                    bucketId -> withBucket(
                            bucketId, bucket -> storage.journal(bucketId).absorb(GatewayPools.HANDOFF_PLACE)));
        }
        if (PackSlot.isPack(id)) {
            return new MisplacedPackScan(context.metadata().buckets(), storage, context.ids(), plan)
                    .examine(new BlobAddress(GatewayPools.HANDOFF_PLACE, id))
                    .thenAccept(move -> move.ifPresent(moves::add));
        }
        return driver.attributes(GatewayPools.HANDOFF_PLACE, id).thenCompose(attributes -> {
            BlobOwner owner = new Backtrace(attributes).owner();
            return owner == null || !rows.add(new Row(owner.bucketId(), owner.key()))
                    ? CompletableFuture.allOf()
                    : withBucket(
                            owner.bucketId(),
                            bucket -> new MisplacedDataScan(
                                            context.metadata(),
                                            storage,
                                            context.ids(),
                                            bucket,
                                            plan,
                                            context.progress(),
                                            found -> CompletableFuture.completedFuture(moves.addAll(found)))
                                    .run(owner.key()));
        });
    }

    /** Runs an action unless the bucket is deleted, in which case garbage collection removes its data. */
    private CompletableFuture<Void> withBucket(String id, Function<Bucket, CompletableFuture<Void>> action) {
        if (buckets == null) {
            Map<String, Bucket> all = new HashMap<>();
            buckets = context.eachBucket(bucket -> CompletableFuture.completedFuture(all.put(bucket.id(), bucket)))
                    .thenApply(x -> all);
        }
        return buckets.thenCompose(all -> AsyncLoop.each(
                Stream.ofNullable(all.get(id)).toList(),
                bucket -> action.apply(bucket).thenApply(x -> true).exceptionally(BucketRegistry.ifRemoved(false))));
    }
}
