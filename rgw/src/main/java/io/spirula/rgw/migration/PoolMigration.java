package io.spirula.rgw.migration;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.RadosException;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.store.PlacementLease;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StorageClassPlacement.SourceState;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Gives a storage class another pool, and moves its data there while gateways serve. The only stored state is the
 * {@link StorageClassPlacement}, so a new migration continues an interrupted one.
 *
 * <ol>
 *   <li>Store the new placement, which the gateways use within seconds.
 *   <li>Move the data, and give uploads that have begun in the old pool time to end.
 *   <li>Close the old pool, and wait until no gateway can write to it: see {@link PlacementLease}.
 *   <li>Cancel the remaining uploads, move late data, and collect the garbage, until a listing of the pool is empty.
 * </ol>
 *
 * <p>The futures fail with a {@link StoreException} or a {@link RadosException} whose message is for an administrator.
 */
public final class PoolMigration {
    /** The storage class that takes all classes without a pool of their own along. */
    public static final String STANDARD = "STANDARD";

    /** The usual time for uploads that have begun in the old pool. */
    public static final Duration UPLOAD_WAIT = Duration.ofMinutes(15);

    private static final int LATE_UPLOAD_FACTOR = 10;
    private static final int MOST_PASSES = 5;

    private final MigrationContext context;

    private final ObjectStorage storage;
    private final IdGenerator ids;

    private final StorageClassPlacement before;
    private final MigrationSurvey survey = new MigrationSurvey();
    private MigrationPlan plan;

    private PoolMigration(MigrationContext context, StorageClassPlacement before, MigrationPlan plan) {
        this.context = context;

        this.storage = context.storage();
        this.ids = context.ids();

        this.before = before;
        this.plan = plan;
    }

    /**
     * Reads all bucket indexes, and returns the migration that they need. Changes nothing.
     *
     * @param pool the new pool, which need not exist yet
     * @param lines gets the progress reports
     * @throws StoreException if the store permits no migration to this pool
     */
    public static CompletableFuture<PoolMigration> plan(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            String storageClass,
            String pool,
            Consumer<String> lines) {
        if (!(storage.store() instanceof RadosStore store)) {
            throw new StoreException("a standalone gateway has no pools");
        }

        if (!GatewayPools.mayHoldBlobs(pool)) {
            throw new StoreException("the pool '" + pool + "' cannot hold the data of objects");
        }
        var context = new MigrationContext(
                metadata, storage, ids, background, store, new RepairProgress(ids.clock(), lines), MovePace.FULL);
        return AsyncLoop.pause(store.reactor(), Duration.ZERO)
                .thenCompose(x -> storage.pools().refresh())
                .thenCompose(present ->
                        new PoolMigration(context, present, MigrationPlan.of(present, storageClass, pool)).survey());
    }

    /** Empties the sources of a plan that is stored already. */
    static CompletableFuture<Void> drain(MigrationContext context, MigrationPlan stored, Duration uploadWait) {
        return stored.sources().isEmpty()
                ? CompletableFuture.allOf()
                : new PoolMigration(context, stored.placement(), stored)
                        .drain(uploadWait, uploadWait.multipliedBy(LATE_UPLOAD_FACTOR));
    }

    private CompletableFuture<PoolMigration> survey() {
        return context.scan(plan, moves -> {
                    moves.forEach(survey::add);
                    return CompletableFuture.allOf();
                })
                .thenApply(x -> {
                    // The storage class may have had further pools before.
                    plan = plan.with(
                            survey.sources().stream()
                                    .filter(pool -> !plan.isSource(pool) && !pool.equals(plan.target()))
                                    .toList(),
                            SourceState.OPEN);
                    if (!plan.sources().isEmpty()) {
                        say("to move from " + String.join(", ", plan.sources()) + " to " + plan.target() + ": "
                                + survey);
                    }
                    plan.placement().pools().forEach((name, pool) -> {
                        if (!pool.equals(plan.target())) {
                            say("the storage class " + name + " stays in " + pool);
                        }
                    });
                    return this;
                });
    }

    /**
     * Checks that the data will fit. Changes nothing.
     *
     * @param assumptions adds the caller's further plans, such as the creation of the new pool
     */
    public CompletableFuture<Void> checkSpace(Consumer<ClusterSpace> assumptions) {
        return ClusterSpace.read(context.store().client()).thenAccept(space -> {
            assumptions.accept(space);
            survey.requireSpace(space);
            say("there is enough space");
        });
    }

    /**
     * Moves the data. The new pool must exist by now.
     *
     * @param uploadWait the time after which uploads that have begun in the old pool fail
     */
    public CompletableFuture<Void> run(Duration uploadWait) {
        return AsyncLoop.pause(context.store().reactor(), Duration.ZERO)
                .thenCompose(x -> switchPools())
                .thenCompose(
                        x -> plan.sources().isEmpty() ? CompletableFuture.allOf() : drain(uploadWait, Duration.ZERO))
                .thenCompose(x -> ClusterAccess.latestOsdMap(context.store().client()))
                .thenCompose(this::report);
    }

    private CompletableFuture<Void> report(OsdMap map) {
        say("the data is in " + plan.target());
        List<String> former = plan.placement().sources().keySet().stream()
                .filter(pool -> map.poolId(pool) >= 0 && plan.placement().isClosed(pool))
                .toList();
        return AsyncLoop.each(
                former,
                pool -> new RetiredPools(context, List.of(pool)).areEmpty().thenAccept(isEmpty -> {
                    if (isEmpty) {
                        say("the pool " + pool + " is empty, and S3 no longer needs it");
                    }
                }));
    }

    private CompletableFuture<Void> addIndexCopies(AsyncRados rados, OsdMap map) {
        PgPool target = GatewayPools.requireAdoptable(map, plan.target());
        return AsyncLoop.each(IndexRedundancy.sizesFor(map, target).entrySet(), pool -> {
            say("the pool " + pool.getKey() + " gets " + pool.getValue()
                    + " copies, to survive what the data survives");
            return GatewayPools.set(
                    rados, pool.getKey(), "size", pool.getValue().toString());
        });
    }

    private CompletableFuture<Boolean> switchPools() {
        AsyncRados rados = context.store().client();
        return storage.pools()
                .check(plan.target())
                .thenCompose(x -> ClusterSpace.read(rados))
                .thenCompose(space -> {
                    requireUsable(space.map());
                    survey.requireSpace(space);
                    return GatewayPools.adopt(rados, space.map(), plan.target())
                            .thenCompose(x -> addIndexCopies(rados, space.map()));
                })
                // This changes nothing, but fails in time if the caller lacks the right.
                .thenCompose(x -> GatewayPools.publishDefaultDataPool(
                        rados, new MigrationPlan(before, plan.target()).defaultPool()))
                .thenCompose(x -> plan.store(storage.store(), storage.pools(), before))
                .thenCompose(x -> GatewayPools.publishDefaultDataPool(rados, plan.defaultPool()));
    }

    private void requireUsable(OsdMap map) {
        long id = map.poolId(plan.target());
        PgPool pool = GatewayPools.requireAdoptable(map, plan.target());
        if (!plan.sources().isEmpty()
                && map.poolToUpActing(id).stream()
                        .anyMatch(pg -> pg.up().size() < pool.size() || pg.up().contains(UpActing.NONE))) {
            throw new StoreException("the pool '" + plan.target() + "' lacks OSDs for some of its copies or shards");
        }
    }

    /** @param lateUploadWait the time in which uploads may copy their pieces out of the closed pools */
    private CompletableFuture<Void> drain(Duration uploadWait, Duration lateUploadWait) {
        MoveRunner runner = new MoveRunner(context, survey.bytes());
        RetiredPools retired = new RetiredPools(context, plan.retired());
        long startNanos = ids.clock().nanoTime();
        CompletableFuture<?> closed = plan.sources().stream().allMatch(plan.placement()::isClosed)
                ? CompletableFuture.allOf()
                : runner.pass(plan)
                        .thenCompose(x -> awaitGateways("to use the new pool"))
                        .thenCompose(x -> retired.awaitUploads(
                                uploadWait.minusNanos(ids.clock().nanoTime() - startNanos)))
                        .thenCompose(x -> advance(plan.with(retired.pools(), SourceState.CLOSED)));
        return closed.thenCompose(x -> awaitGateways("to stop writing to the old pool"))
                .thenCompose(x -> retired.awaitUploads(lateUploadWait))
                .thenCompose(x -> storage.pools().moveMetadataCopy())
                .thenCompose(x -> AsyncLoop.retry(number -> moveTheRest(runner, retired, number)))
                .thenCompose(x -> advance(plan.with(plan.sources(), null).with(retired.pools(), SourceState.EMPTY)));
    }

    private CompletableFuture<Boolean> awaitGateways(String purpose) {
        say("waiting for the gateways " + purpose);
        // The further second is for clocks that run at different speeds.
        return AsyncLoop.pause(context.store().reactor(), PlacementLease.DURATION.plusSeconds(1));
    }

    private CompletableFuture<AttemptOutcome<Boolean>> moveTheRest(
            MoveRunner runner, RetiredPools retired, int number) {
        return plan.requireStored(storage.pools())
                .thenCompose(x -> retired.cancelUploads())
                .thenCompose(x -> runner.pass(plan))
                .thenCompose(pass -> moveJournals()
                        .thenCompose(x -> retired.awaitGarbage())
                        .thenCompose(x -> retired.areEmpty())
                        .thenApply(areEmpty -> {
                            boolean isDone = areEmpty && pass.changed + pass.damaged == 0;
                            if (!isDone && (number == MOST_PASSES || number > 0 && pass.moved + pass.changed == 0)) {
                                throw new StoreException(
                                        "keep " + String.join(", ", plan.sources()) + ": " + obstacle(pass));
                            }
                            return AttemptOutcome.doneIf(isDone, true);
                        }));
    }

    private static String obstacle(MoveRunner.Outcomes pass) {
        if (pass.damaged > 0) {
            return pass.damaged + " objects cannot be read; repair or delete them";
        }
        return pass.changed > 0
                ? pass.changed + " objects keep changing"
                : "'rados ls' shows data that no bucket index lists; run 'radosgw-admin bucket check --fix'";
    }

    /**
     * Gives each bucket with a journal in another pool a new checkpoint in that of STANDARD, and removes the old one.
     */
    private CompletableFuture<Void> moveJournals() {
        return context.eachBucket(bucket -> storage.journal(bucket.id()).moveIfMisplaced());
    }

    private CompletableFuture<Void> advance(MigrationPlan next) {
        return next.store(storage.store(), storage.pools(), plan.placement()).thenRun(() -> plan = next);
    }

    private void say(String line) {
        context.progress().say(line);
    }
}
