package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MetadataCopy;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.WriteForwardingTable;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** One driver's access to the root table and its copy. All futures fail with a {@link StoreException}. */
public final class RadosMetadataCopy implements MetadataCopy {
    /** The longest wait of a change for the data pool. The journal has the change by then. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** The time for which creations and deletions of buckets gather in the journal, to share one drain. */
    private static final Duration DRAIN_DELAY = Duration.ofSeconds(2);

    /** The time without progress after which another gateway replaces the one that writes a snapshot. */
    private static final Duration LEASE = Duration.ofMinutes(1);

    /** The age at which a snapshot is replaced, so that removed keys also leave the copy. */
    private static final Duration SNAPSHOT_AGE_MAX = Duration.ofDays(1);

    /** The number of chunks by which the log may outgrow its snapshot. */
    private static final int SPARE_LOG_CHUNKS = 8;

    /**
     * The services of the storage driver.
     *
     * @param persistFormat records the format of the store, unless it is recorded
     * @param errors translates the errors of RADOS
     */
    public record Driver(
            GatewayStore store,

            Supplier<CompletableFuture<Void>> persistFormat,
            Reactor reactor,
            RandomGenerator random,
            BackgroundTasks background,
            Function<Throwable, StoreException> errors) {}

    private final Driver driver;
    private final RootTable root;
    private final CopyJournal journal;
    private final CopyPools pools;
    private final JournaledTable journaled;
    private final JournalDrain drain;

    /** The end of the drain that was started last, and whether it still waits for the one before. */
    private CompletableFuture<Void> lastDrain = CompletableFuture.allOf();

    private boolean isDrainQueued;
    private boolean isDrainScheduled;

    /** True if the data pool has been too slow since its last answer, so that changes do not wait for it. */
    private boolean isLagging;

    /** Creates the access. {@code notices} is the object in the control pool that all gateways watch. */
    public RadosMetadataCopy(Driver driver, Table original, AsyncIoCtx control, Bytes notices, CopyPools pools) {
        this.driver = driver;
        this.pools = pools;
        root = new RootTable(original);
        journal = new CopyJournal(control, notices);
        journaled = new JournaledTable(root, journal, () -> call(this::openJournal));
        drain = new JournalDrain(journal, pools, driver.random());
    }

    /** Returns whether a cell of the root table has the key for {@link #recover}. */
    public static boolean isKey(Bytes row, CellAddress cell) {
        return row.equals(RootTable.KEY_ROW) && cell.equals(RootTable.KEY);
    }

    /** Returns the root table, whose changes also reach the copy. */
    public Table table() {
        return new WriteForwardingTable(
                root.table(),
                change -> JournaledTable.copied(change).isEmpty()
                        ? root.table().commit(change)
                        : call(() -> commit(change)));
    }

    private CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return journaled.commit(change).thenCompose(held -> {
            if (held && !BucketRegistry.isCreationOrDeletion(change)) {
                return awaitBriefly(nextDrain()).thenApply(x -> true);
            }
            if (held && !isDrainScheduled) {
                isDrainScheduled = true;
                driver.reactor().schedule(DRAIN_DELAY, () -> {
                    isDrainScheduled = false;
                    lastDrain = nextDrain();
                });
            }
            return completedFuture(held);
        });
    }

    /** Returns the end of a drain that starts after this call. Concurrent changes share it. */
    private CompletableFuture<Void> nextDrain() {
        if (!isDrainQueued) {
            isDrainQueued = true;
            lastDrain = lastDrain.thenCompose(x -> {
                isDrainQueued = false;
                return driver.background().run("copy a change of the metadata to the data pool", this::drain);
            });
        }
        return lastDrain;
    }

    private CompletableFuture<Optional<CopyHead>> drain() {
        return drain.run().thenApply(head -> {
            isLagging = false;
            return head;
        });
    }

    private CompletableFuture<Void> awaitBriefly(CompletableFuture<Void> work) {
        if (isLagging) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<Void> late = new CompletableFuture<>();
        Reactor.Timer timer = driver.reactor().schedule(PATIENCE, () -> {
            isLagging = true;
            late.complete(null);
        });
        return CompletableFuture.anyOf(work, late).thenRun(timer::cancel);
    }

    private CompletableFuture<CopyJournal.View> openJournal() {
        return journal.read()
                .thenCompose(view -> view.exists()
                        ? completedFuture(view)
                        : driver.persistFormat()
                                .get()
                                .thenCompose(x -> root.createKey(driver.random()))
                                .thenCompose(key -> journal.create(key, driver.random()))
                                .thenCompose(x -> openJournal()));
    }

    /** Fails if the root table is lost although it has a copy. It must not be created anew then. */
    public CompletableFuture<Void> requireOriginal() {
        return call(() -> journal.read()
                .thenCompose(view -> view.exists()
                        ? root.isIntact(view.key(), view.sequences())
                        : root.isReadable()
                                .thenCompose(isReadable -> isReadable
                                        ? completedFuture(true)
                                        // Another gateway may create both the table and its copy meanwhile.
                                        : pools.search(CopyObjects.HEAD)
                                                .thenCompose(found ->
                                                        found.isEmpty() ? completedFuture(true) : root.isReadable())))
                .thenAccept(RootTable::require));
    }

    @Override
    public CompletableFuture<Void> createIfMissing(String place) {
        return call(() -> journal.read()
                .thenCompose(view -> view.state().current().isPresent()
                        ? CompletableFuture.allOf()
                        : awaitBriefly(
                                driver.background().run("copy the metadata to the data pool", () -> maintain(place)))));
    }

    @Override
    public CompletableFuture<Void> maintain(String place) {
        return call(() -> openJournal().thenCompose(view -> {
            CopyState state = view.state();
            if (state.isLeased() && Math.abs(now().toEpochMilli() - state.leaseMs()) < LEASE.toMillis()) {
                return CompletableFuture.allOf();
            }
            // The copy stays in its pool, because gateways may disagree about the placement for a while. It only
            // follows the data into the handoff pool, and out of it.
            String pool = state.pool()
                    .filter(present ->
                            !present.equals(S3Pools.HANDOFF) && !driver.store().isHandoff(place))
                    .orElse(poolOf(place));
            return pools.find(pool, CompletableFuture::completedFuture)
                    .thenCompose(found -> update(view, found.isPresent() ? pool : poolOf(place)))
                    .exceptionallyCompose(FutureFailures.ignoring(SnapshotBuilder.Superseded.class));
        }));
    }

    @Override
    public CompletableFuture<Void> moveTo(String place) {
        String target = poolOf(place);
        return call(() -> openJournal()
                .thenCompose(view -> update(view, target))
                .thenCompose(x -> AsyncLoop.each(
                        pools.dataPools().get().keySet(),
                        pool -> pool.equals(target) ? CompletableFuture.allOf() : removeStrays(pool, target))));
    }

    /** Makes the copy complete in a pool, and removes its other generations. */
    private CompletableFuture<Void> update(CopyJournal.View view, String pool) {
        return root.completeJournal(journal, view)
                .thenCompose(x -> view.state().pool().equals(Optional.of(pool))
                        ? drain()
                        : completedFuture(Optional.<CopyHead>empty()))
                .thenCompose(head -> head.isEmpty() ? completedFuture(false) : canStay(view, head.get()))
                .thenCompose(stays -> stays
                        ? removeOthers(view)
                        : new SnapshotBuilder(
                                        root,
                                        journal,
                                        view,
                                        objects(view),
                                        driver.reactor().clock())
                                .build(pool)
                                .thenCompose(x -> journal.read())
                                .thenCompose(built -> drain().thenCompose(head -> head.isPresent()
                                        ? removeOthers(built)
                                        : CompletableFuture.failedFuture(new SnapshotBuilder.Superseded()))))
                .thenCompose(x -> pools.keepSpareKeys(view.key()));
    }

    /** Returns whether a generation is young, its log is short, and a random one of its chunks is readable. */
    private CompletableFuture<Boolean> canStay(CopyJournal.View view, CopyHead head) {
        int snapshotChunks = view.state().current().orElseThrow().chunks();
        return head.chunks() > 2 * snapshotChunks + SPARE_LOG_CHUNKS
                        || head.generation().begun().plus(SNAPSHOT_AGE_MAX).isBefore(now())
                ? completedFuture(false)
                : objects(view)
                        .chunk(head.generation(), driver.random().nextInt(head.chunks()))
                        .thenApply(Optional::isPresent);
    }

    /**
     * Removes the replaced and the abandoned generations. A drain must have returned a head since the view was read.
     */
    private CompletableFuture<Void> removeOthers(CopyJournal.View view) {
        CopyState state = view.state();
        // While the copy is in the handoff pool, the data pool takes no removals.
        boolean isHandedOff = state.pool().equals(Optional.of(S3Pools.HANDOFF));
        List<Generation> others = state.others()
                .filter(other -> !isHandedOff || other.pool().equals(S3Pools.HANDOFF))
                .toList();
        if (others.isEmpty() || state.isLeased() || state.current().isEmpty()) {
            return CompletableFuture.allOf();
        }
        CopyHead current = state.current().get();
        return AsyncLoop.each(
                        others,
                        other -> objects(view)
                                .removeHeadBefore(other.pool(), current.generation())
                                .thenCompose(x -> objects(view).removeChunks(other, current.chunks())))
                .thenCompose(x -> journal.replace(state, state.without(others)))
                .thenAccept(x -> {});
    }

    /** Removes the objects that a paused gateway has written to a pool after the copy had left it. */
    private CompletableFuture<Void> removeStrays(String pool, String target) {
        return pools.listSome(pool)
                .thenCompose(names -> journal.read().thenCompose(view -> {
                    CopyState state = view.state();
                    if (!state.equals(state.withOnlyCurrent()) || !state.pool().equals(Optional.of(target))) {
                        throw new SnapshotBuilder.Superseded();
                    }
                    return AsyncLoop.each(
                            names,
                            name -> name.equals(CopyObjects.HEAD)
                                    ? objects(view)
                                            .removeHeadBefore(
                                                    pool,
                                                    state.current()
                                                            .orElseThrow()
                                                            .generation())
                                    : pools.remove(pool, name));
                }));
    }

    /**
     * Rebuilds the root table from the copy. Returns false, and changes nothing, if the table is intact.
     *
     * @param keyOfBackup the copy's key, which is needed only if all pools that had it are lost
     * @param isForced whether to use a copy that may lack acknowledged changes, and to replace a readable table
     */
    public CompletableFuture<Boolean> recover(Optional<Bytes> keyOfBackup, boolean isForced) {
        return call(() -> new CopyRecovery(driver, root, journal, pools, isForced).run(keyOfBackup));
    }

    /** Removes the copy. Gateways then make a new one of the root table, or begin with an empty table if it is lost. */
    public CompletableFuture<Void> discard() {
        return call(() -> journal.read()
                .thenCompose(view -> pools.search(CopyObjects.HEAD)
                        .thenCompose(found -> AsyncLoop.each(
                                Stream.concat(found.stream(), view.state().pool().stream())
                                        .distinct()
                                        .toList(),
                                pool -> pools.listSome(pool)
                                        .thenCompose(names -> AsyncLoop.each(names, name -> pools.remove(pool, name)))
                                        .thenCompose(x -> pools.remove(pool, CopyObjects.HEAD))))
                        .thenCompose(x -> journal.clear())));
    }

    private CopyObjects objects(CopyJournal.View view) {
        return new CopyObjects(pools, view.key(), driver.random());
    }

    private String poolOf(String place) {
        return StorageClassPlacement.poolOfPlace(place, pools.usualPool());
    }

    private Instant now() {
        return driver.reactor().clock().steadyNow();
    }

    /** Runs work on the reactor, and translates its errors. */
    private <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> work) {
        return (driver.reactor().isCurrent()
                        ? FutureFailures.attempt(work)
                        : CompletableFuture.allOf().thenComposeAsync(x -> work.get(), driver.reactor()))
                .exceptionallyCompose(
                        error -> CompletableFuture.failedFuture(driver.errors().apply(error)));
    }
}
