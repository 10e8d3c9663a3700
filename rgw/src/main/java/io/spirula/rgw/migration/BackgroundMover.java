package io.spirula.rgw.migration;

import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.ClusterAccess;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves S3 data behind the clients: to the pool of the manager's {@link LayoutRequest}, and out of the handoff pool
 * after an outage. Each task belongs to one gateway, and another one can continue it at any step.
 */
public final class BackgroundMover {
    /** The time between two runs of each task. */
    public static final Duration PERIOD = Duration.ofSeconds(3);

    public static final String SWITCH = "use the pool of the new layout";
    public static final String MOVE = "move data to the new layout";
    public static final String RETURN = "move data out of the handoff pool";

    /** The wait for uploads before the old pool is closed. Later ones move to the new pool by themselves. */
    public static final Duration UPLOAD_WAIT = Duration.ofSeconds(30);

    /** The longest time between two listings of the handoff pool, which may keep failed uploads for a day. */
    private static final Duration LONGEST_REST = Duration.ofHours(1);

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final RadosStore store;
    private final LongSupplier requests;
    private final Duration uploadWait;
    private final BooleanSupplier isClosed;

    /** The epoch of the OSD map at the last listing of the handoff pool, and the rest after it. */
    private int listedEpoch;

    private long listedNanos;
    private Duration rest = PERIOD;

    /** The request whose last move has failed, the earlier failures of its moves, and the time of the next attempt. */
    private @Nullable LayoutRequest failedRequest;

    private int failures;
    private long retryNanos;

    /** @param requests counts the requests that the gateway has received */
    public BackgroundMover(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            RadosStore store,
            LongSupplier requests,
            Duration uploadWait,
            BooleanSupplier isClosed) {
        this.uploadWait = uploadWait;
        this.isClosed = isClosed;
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.store = store;
        this.requests = requests;
    }

    private boolean owns(String task) {
        return !isClosed.getAsBoolean() && metadata.division().owns(WorkDivision.Role.COMMON, task);
    }

    /** Gives new writes the requested pool, even while old data does not move. */
    public CompletableFuture<Void> switchPools() {
        Optional<LayoutRequest> known = LayoutRequest.pending(store.osdMap());
        if (!owns(SWITCH) || known.filter(this::needsSwitch).isEmpty()) {
            return CompletableFuture.allOf();
        }
        // The placement is read first, so that its change fails if a later request has been stored meanwhile.
        return storage.pools()
                .refresh()
                .thenCompose(present -> ClusterAccess.latestOsdMap(store.client())
                        .thenCompose(map -> AsyncLoop.each(
                                LayoutRequest.pending(map).stream().toList(),
                                request -> switchPools(present, request, map))));
    }

    private boolean needsSwitch(LayoutRequest request) {
        return storage.pools().placement().request() != request.number()
                || !S3Pools.defaultDataPool(store.osdMap()).equals(request.pool());
    }

    private CompletableFuture<?> switchPools(StorageClassPlacement present, LayoutRequest request, OsdMap map) {
        GatewayPools.requireAdoptable(map, request.pool());
        MigrationPlan plan = MigrationPlan.of(present, request, LayoutRequest.retiredBy(map, request));
        return plan.store(store, storage.pools(), present)
                .thenCompose(x -> GatewayPools.publishDefaultDataPool(store.client(), plan.defaultPool()));
    }

    /** Empties the pools that the request has retired, and then lets the manager delete them. */
    public CompletableFuture<Void> moveToLayout() {
        LayoutRequest request = LayoutRequest.pending(store.osdMap()).orElse(null);
        if (request == null || request.equals(failedRequest) && ids.clock().nanoTime() - retryNanos < 0) {
            return CompletableFuture.allOf();
        }
        long startNanos = ids.clock().nanoTime();
        MigrationPlan plan = new MigrationPlan(storage.pools().placement(), request.pool());
        List<String> retired = LayoutRequest.retiredBy(store.osdMap(), request);
        return run(
                        () -> owns(MOVE)
                                && !needsSwitch(request)
                                && LayoutRequest.pending(store.osdMap()).equals(Optional.of(request))
                                && !LayoutRequest.isPaused(store.osdMap())
                                && arePoolsWritable(),
                        context -> PoolMigration.drain(context, plan, uploadWait)
                                .thenCompose(x -> storage.pools().refresh())
                                .thenCompose(stored -> {
                                    requireRetired(stored, request, retired);
                                    return GatewayPools.publishDone(store.client(), request);
                                }))
                .whenComplete((x, error) -> {
                    if (error != null) { // Each attempt reads all indexes, and an unreadable object fails them all.
                        long now = ids.clock().nanoTime();
                        failures = request.equals(failedRequest) ? failures + 1 : 0;
                        failedRequest = request;
                        retryNanos = now + Math.min(LONGEST_REST.toNanos(), (now - startNanos) * failures);
                    }
                });
    }

    private static void requireRetired(StorageClassPlacement stored, LayoutRequest request, List<String> pools) {
        if (stored.request() != request.number()) {
            throw new MovePace.Interrupted();
        }
        for (String pool : pools) {
            if (!stored.isClosed(pool) || stored.sources().get(pool) != StorageClassPlacement.SourceState.EMPTY) {
                throw new StoreException("a storage class still uses the pool '" + pool + "'");
            }
        }
    }

    /** Moves what an outage has left in the handoff pool. While nothing moves, it looks less and less often. */
    public CompletableFuture<Void> emptyHandoffPool() {
        OsdMap map = store.osdMap();
        if (map.epoch() != listedEpoch) {
            rest = PERIOD;
        }
        if (map.poolId(S3Pools.HANDOFF) < 0 || ids.clock().nanoTime() - listedNanos < rest.toNanos()) {
            return CompletableFuture.allOf();
        }
        return run(
                () -> owns(RETURN)
                        && isWritable(S3Pools.INDEX)
                        && !storage.pools().isHandingOff(),
                context -> {
                    listedEpoch = map.epoch();
                    MigrationPlan plan = new MigrationPlan(storage.pools().placement(), "");
                    HandoffScan scan = new HandoffScan(context, plan);
                    return new MoveRunner(context, 0)
                            .pass(
                                    plan,
                                    visitor -> scan.run(moves -> visitor.apply(moves.stream()
                                            .filter(move -> isWritable(move.pool()))
                                            .toList())))
                            .whenComplete((outcomes, error) -> {
                                listedNanos = ids.clock().nanoTime();
                                rest = error == null && outcomes.moved + outcomes.changed > 0
                                        ? PERIOD
                                        : Collections.min(
                                                List.of(LONGEST_REST, rest.multipliedBy(scan.listed() > 0 ? 2 : 8)));
                            });
                });
    }

    private boolean arePoolsWritable() {
        StorageClassPlacement placement = storage.pools().placement();
        MigrationPlan plan = new MigrationPlan(placement, "");
        return Stream.of(
                        List.of(plan.defaultPool(), S3Pools.INDEX),
                        placement.pools().values(),
                        plan.sources())
                .flatMap(Collection::stream)
                .allMatch(this::isWritable);
    }

    private boolean isWritable(String pool) {
        return store.osdMap().poolId(pool) < 0 || store.availability(pool).isWritable();
    }

    /** Runs a task while a condition holds. */
    private CompletableFuture<Void> run(BooleanSupplier mayRun, Function<MigrationContext, CompletableFuture<?>> task) {
        if (!mayRun.getAsBoolean()) {
            return CompletableFuture.allOf();
        }
        var progress = new RepairProgress(ids.clock(), line -> {});
        var context = new MigrationContext(metadata, storage, ids, background, store, progress, new Pace(mayRun));
        return FutureFailures.attempt(() -> task.apply(context).thenAccept(x -> {}))
                .exceptionallyCompose(FutureFailures.ignoring(MovePace.Interrupted.class));
    }

    private final class Pace implements MovePace {
        private final BooleanSupplier mayRun;
        private long seen = requests.getAsLong();

        Pace(BooleanSupplier mayRun) {
            this.mayRun = mayRun;
        }

        @Override
        public void requireGoingOn() {
            if (!mayRun.getAsBoolean()) {
                throw new Interrupted();
            }
        }

        @Override
        public boolean hasClients() {
            long before = seen;
            seen = requests.getAsLong();
            return seen != before;
        }
    }
}
