package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.InlineReadPolicy;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.journal.CommitPacing;
import io.spirula.osd.store.journal.DeferredWriteBack;
import io.spirula.osd.store.journal.JournalCommitter;
import io.spirula.osd.store.journal.JournalReplay;
import io.spirula.osd.store.journal.JournalWriter;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.kv.OverlayDatabase;
import io.spirula.osd.store.space.BlockAllocator;
import io.spirula.osd.store.space.DamagedRefcountsException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store with its data in extents of a device, and all else in a key-value database. Every block of 4 KiB and
 * every record has a CRC32C, which every read verifies. Memory and the time of a start do not depend on the amount of
 * data. docs/internals/store.md explains the design.
 *
 * <p>The reactor turns each transaction into a batch for the database and writes for the device. The
 * {@link JournalCommitter} makes large (direct) writes durable in free blocks, and then the batch and the small
 * (deferred) writes in the journal. Later the database gets the batch, and the {@link DeferredWriteBack} applies the
 * deferred writes to the data device. Until then, reads find both in memory. The store has no threads, clock or files
 * of its own, so the simulator runs it as it is.
 */
public final class ExtentStore implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(ExtentStore.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    private final StoreDevices devices;
    private final IoWorkers workers;
    private final Reactor owner;
    private final FailureHandler onFailure;
    private final StoreState state;
    private final OnodeCatalog catalog;
    private final UnappliedOnodes pending = new UnappliedOnodes();
    private final StoreComponents parts;
    private final RemovedOnodeScanner removed;
    private final SpaceUsageTracker capacity;
    private final CompactionScheduler compactions;
    private final AsyncDiskReader diskReads;
    private final TransactionSubmitter submitter;
    private final StoreLookups lookups;
    private final OmapReader omaps;
    private final CollectionLister lister;
    private final WriteStager stager;
    private final BlockSharingQueue sharing;

    private Reactor.@Nullable Timer timer;
    private final boolean hasOrphanedSpace;

    /** Turns an empty database into an empty store. */
    public static void format(KeyValueDatabase db, long identifier) {
        JournalReplay.format(db, identifier);
    }

    /**
     * Opens a store, and replays its journal. The store closes the devices and the workers, also if this fails.
     *
     * @throws StoreException if the store is damaged, or cannot be read or written
     */
    public static ExtentStore open(
            StoreDevices devices, IoWorkers workers, StoreOptions options, Reactor reactor, FailureHandler onFailure) {
        return open(devices, workers, options, reactor, onFailure, false);
    }

    /**
     * Opens a store without writing to its devices. The journal is replayed into memory, as far as it can be read.
     * Transactions are refused.
     *
     * @param warnings gets a line for each loss or damage that the store skips
     */
    public static ExtentStore openReadOnly(
            StoreDevices devices, IoWorkers workers, StoreOptions options, Reactor reactor, Consumer<String> warnings) {
        return open(devices, workers, options, reactor, why -> warnings.accept(String.valueOf(why.getMessage())), true);
    }

    private static ExtentStore open(
            StoreDevices devices,
            IoWorkers workers,
            StoreOptions options,
            Reactor reactor,
            FailureHandler onFailure,
            boolean isReadOnly) {
        try {
            return new ExtentStore(devices, workers, options, reactor, onFailure, isReadOnly);
        } catch (RuntimeException e) {
            workers.close();
            devices.close();
            throw e instanceof DamagedRefcountsException counts ? counts.toFailure() : e;
        }
    }

    private ExtentStore(
            StoreDevices devices,
            IoWorkers workers,
            StoreOptions options,
            Reactor owner,
            FailureHandler onFailure,
            boolean isReadOnly) {
        this.devices = devices;
        this.workers = workers;
        this.owner = owner;
        this.onFailure = onFailure;
        state = new StoreState(isReadOnly);
        Executor reactor = task -> {
            try {
                owner.execute(task);
            } catch (RejectedExecutionException e) {
                // A daemon that fails stops its reactor without waiting for the store's threads.
            }
        };
        KeyValueDatabase db = isReadOnly ? new OverlayDatabase(devices.database()) : devices.database();
        JournalReplay replay = isReadOnly
                ? JournalReplay.run(devices.journal(), db, onFailure)
                : JournalReplay.run(devices.journal(), db);
        hasOrphanedSpace = !isReadOnly && OrphanedSpaceMarker.isSet(db);
        ComponentListener events = new ComponentListener();
        BlockIo io = new BlockIo(devices.data(), workers::nanoTime, options.readBuffers(), workers.buffers());
        DeferredWriteBack writeBack = new DeferredWriteBack(io, workers, reactor, options.writeBackBytes(), events);
        JournalWriter journal = isReadOnly ? replay.keepIn(writeBack) : replay.finish(io, devices.newIdentifier());
        NonBlockingDatabaseReader reads =
                new NonBlockingDatabaseReader(db, new InlineReadPolicy(workers::nanoTime, workers::diskReads));
        catalog = new OnodeCatalog(reads, pending, options.cachedObjects());
        BlockAllocator space = isReadOnly
                ? BlockAllocator.none(reads)
                : BlockAllocator.open(reads, devices.blocks(), devices.regionPages(), options.countCacheBytes());
        CommitPacing pacing = new CommitPacing(options.commitDelayNanos());
        JournalCommitter committer =
                new JournalCommitter(journal, io, workers, options.unappliedBytes(), pacing, reactor, events);
        ExtentMapReader reader = new ExtentMapReader(reads, writeBack::unwritten, options.shardCacheBytes());
        parts = new StoreComponents(
                reads, catalog, pending, reader, space, new PoolUsageTotals(db), io, committer, writeBack);
        removed = new RemovedOnodeScanner(reads, catalog, pending);
        ObjectKeyLister listings = new ObjectKeyLister(parts);
        capacity = new SpaceUsageTracker(devices, parts, options.blockBytes(), workers, reactor, events);
        compactions = new CompactionScheduler(db, committer, workers, reactor);
        diskReads = new AsyncDiskReader(parts, workers, owner, reactor, events::eased);
        submitter = new TransactionSubmitter(parts, diskReads, listings, capacity, compactions, reactor, this::fail);
        lookups = new StoreLookups(state, reads, catalog, listings, diskReads, submitter, this::fail);
        omaps = new OmapReader(parts, lookups, diskReads);
        lister = new CollectionLister(parts, lookups, listings, this::fail);
        stager = new WriteStager(state, parts, lookups, submitter, capacity, workers, reactor, this::fail);
        sharing = new BlockSharingQueue(state, lookups, submitter, reactor);
        if (!isReadOnly) {
            db.startCompactions(e -> reactor.execute(() -> fail(e)));
            timer = owner.schedule(TICK, this::tick);
        }
    }

    /** Returns whether the store was opened with {@linkplain OrphanedSpaceMarker space that only a rebuild frees}. */
    public boolean hasOrphanedSpace() {
        return hasOrphanedSpace;
    }

    /** Routes the callbacks of the committer, the write-back and the space tracker to the store's other components. */
    private final class ComponentListener
            implements JournalCommitter.Listener, DeferredWriteBack.Listener, SpaceUsageTracker.Listener {
        @Override
        public void applied(long transaction) {
            pending.removeUpTo(transaction);
            parts.reader().shards.applied(transaction);
            parts.space().applied(transaction);
        }

        @Override
        public void journalSwitched() {
            parts.writeBack().demand();
        }

        @Override
        public void reusable(BlockRange range) {
            parts.space().release(range);
        }

        @Override
        public void writtenBack(long transaction) {
            parts.committer().writtenBack(transaction);
        }

        @Override
        public <T> void lookUp(Supplier<T> reading, Consumer<? super T> done) {
            lookups.lookUp(reading, done);
        }

        @Override
        public void eased() {
            submitter.resume();
        }

        @Override
        public void failed(StoreException why) {
            fail(why);
        }
    }

    private void tick() {
        if (state.isWritable()) {
            timer = owner.schedule(TICK, this::tick);
            parts.writeBack().demand();
            capacity.tick();
            parts.io().tick();
            compactions.tick(capacity.isNearlyFull(), capacity.poolsWithOmaps());
        }
    }

    @Override
    public void submit(Transaction transaction, Runnable committed) {
        if (state.isClosed() || state.isReadOnly()) {
            throw new IllegalStateException(state.isClosed() ? "the store is closed" : "the store is read-only");
        }
        if (!state.hasFailed()) {
            submitter.submit(transaction, committed);
        }
    }

    @Override
    public void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
        stager.stage(writes, ready);
    }

    @Override
    public <T> void lookUp(Supplier<T> reading, Consumer<? super T> done) {
        lookups.lookUp(reading, done);
    }

    @Override
    public boolean reclaim(int most, Runnable done) {
        if (!state.isWritable() || catalog.removed().isEmpty()) {
            return false;
        }
        submitOwn(
                writer -> {
                    RemovedOnodeScanner.DeletionBatch found = removed.find(most);
                    TransactionBatchBuilder.BuildResult built = writer.reclaim(found);
                    removed.deleted(found);
                    return built;
                },
                done,
                JournalCommitter.ApplyUrgency.FIRST);
        return true;
    }

    /**
     * Submits an internal change of the store, such as the deletion of removed objects, once the metadata that it needs
     * is in memory.
     */
    private void submitOwn(
            Function<TransactionBatchBuilder, TransactionBatchBuilder.BuildResult> build,
            Runnable done,
            JournalCommitter.ApplyUrgency visible) {
        lookups.lookUp(
                () -> {
                    submitter.submitOwn(build, done, visible);
                    return true;
                },
                _ -> {});
    }

    private void fail(StoreException why) {
        if (state.isReadOnly()) {
            onFailure.accept(why);
        } else if (state.isWritable()) {
            state.markFailed();
            submitter.end();
            parts.writeBack().stop();
            capacity.stop();
            parts.committer().halt(why);
            onFailure.accept(why);
        } else if (!state.hasFailed()) {
            state.markFailed();
            LOG.error("the store failed while it closed, and may lack unacknowledged writes: {}", why.getMessage());
        }
    }

    @Override
    public List<CollectionId> collections() {
        return catalog.ranges().ids();
    }

    @Override
    public boolean exists(CollectionId collection) {
        return catalog.ranges().contains(collection);
    }

    @Override
    public long size(CollectionId collection, ObjectId object) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? -1 : onode.size;
    }

    @Override
    public void read(CollectionId collection, ObjectId object, long offset, long length, ReadCallback done) {
        Onode onode;
        try {
            onode = lookups.find(collection, object);
            if (onode == null) {
                throw new StoreException(StoreException.Kind.NO_SUCH_OBJECT, object + " is not in " + collection);
            }
        } catch (StoreException e) {
            done.failed(e);
            return;
        }
        diskReads.read(lookups.refOf(collection, object), onode, offset, length, done);
    }

    @Override
    public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? null : onode.attribute(name);
    }

    @Override
    public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? Collections.emptySortedMap() : onode.attributes().toMap();
    }

    @Override
    public long recordBytes(CollectionId collection, ObjectId object) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? 0 : onode.weight();
    }

    @Override
    public Bytes omapHeader(CollectionId collection, ObjectId object) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? Bytes.EMPTY : onode.omapHeader;
    }

    @Override
    public void visitOmap(CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        omaps.visit(collection, object, first, visitor);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(CollectionId collection, ObjectId object, Iterable<Bytes> keys) {
        return omapValues(collection, object, keys, Long.MAX_VALUE);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(
            CollectionId collection, ObjectId object, Iterable<Bytes> keys, long maxBytes) {
        return omaps.values(collection, object, keys, maxBytes);
    }

    @Override
    public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        return lister.list(collection, from, to, max);
    }

    @Override
    public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        return lister.withSnapshot(collection, snapshot, from, max);
    }

    @Override
    public List<Extent> extents(CollectionId collection, ObjectId object) {
        Onode onode = lookups.find(collection, object);
        return onode == null ? List.of() : parts.reader().written(onode);
    }

    @Override
    public void share(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        sharing.add(collection, one, other, equal);
    }

    @Override
    public DiskSpaceUsage usage() {
        return capacity.usage();
    }

    @Override
    public SortedMap<Long, PoolUsage> poolUsage() {
        return capacity.poolUsage();
    }

    @Override
    public void compress(LongFunction<CompressionPolicy> ofPool) {
        submitter.compression = ofPool;
    }

    @Override
    public void watchQuotas(LongPredicate isAtQuota) {
        compactions.isAtQuota = isAtQuota;
    }

    @Override
    public Duration oldestOperationAge() {
        return parts.io().operations.oldestAge();
    }

    @Override
    public boolean compact(Consumer<@Nullable StoreException> done) {
        return !state.isClosed() && compactions.compact(done);
    }

    @Override
    public CacheStats cacheStats() {
        return catalog.cacheUse();
    }

    @Override
    public void dropCaches() {
        catalog.forgetCached();
        parts.reader().shards.forget();
        parts.space().forgetCached();
    }

    /**
     * Commits all submitted transactions and closes the store. Deferred writes may stay in the journal; the next start
     * replays them.
     */
    @Override
    public void close() {
        if (state.isClosed()) {
            return;
        }
        state.markClosed();
        if (timer != null) {
            timer.cancel();
        }
        capacity.stop();
        parts.writeBack().stop();
        diskReads.close();
        submitter.finishBacklog();
        submitter.end();
        try {
            parts.committer().close();
        } catch (StoreException e) {
            fail(e);
        }
        compactions.stop();
        workers.close();
        devices.close();
    }

    /**
     * Closes the files of a store whose OSD has failed, and commits nothing more. Unlike the other methods, this one is
     * called after the reactor has ended.
     */
    public void abandon() {
        if (!state.isClosed()) {
            state.markClosed();
            parts.committer().halt(StoreException.io("the store is closed"));
            diskReads.close();
            compactions.stop();
            while (!haveWorkersEnded()) {
                LOG.warn("the store cannot be closed before its disk answers");
            }
            devices.close();
        }
    }

    private boolean haveWorkersEnded() {
        try {
            workers.close();
            return true;
        } catch (StoreException timeout) {
            return false;
        }
    }
}
