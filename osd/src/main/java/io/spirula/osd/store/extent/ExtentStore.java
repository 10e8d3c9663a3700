package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.InlineReadPolicy;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.TransactionBacklog;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.journal.CommitPacing;
import io.spirula.osd.store.journal.DeferredWriteBack;
import io.spirula.osd.store.journal.JournalCommitter;
import io.spirula.osd.store.journal.JournalReplay;
import io.spirula.osd.store.journal.JournalWriter;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.kv.OverlayDatabase;
import io.spirula.osd.store.space.BlockAllocator;
import io.spirula.osd.store.space.DamagedRefcountsException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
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
    private static final int MAX_SHARES = 10_000;

    /**
     * The size in bytes of an object's attributes above which further sharing waits until its rewritten onode is
     * durable. Otherwise all large onodes of an object's clones would be in memory at once.
     */
    private static final int LARGE_ATTRIBUTE_BYTES = 8 << 10;

    private record Sharing(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {}

    /**
     * The exception that makes a read retry later, because a transaction that changes its object still waits in the
     * {@link TransactionBacklog}.
     */
    private final CacheMissException behindBacklog = new CacheMissException(List.of());

    private final StoreDevices devices;
    private final IoWorkers workers;
    private final Reactor owner;
    private final Executor reactor;
    private final FailureHandler onFailure;
    private final boolean isReadOnly;
    private final NonBlockingDatabaseReader reads;
    private final OnodeCatalog catalog;
    private final UnappliedOnodes pending = new UnappliedOnodes();
    private final StoreComponents parts;
    private final RemovedOnodeScanner removed;
    private final ObjectKeyLister listings;
    private final SpaceUsageTracker capacity;
    private final CompactionScheduler compactions;
    private final AsyncDiskReader diskReads;
    private final TransactionSubmitter submitter;

    /**
     * The unfinished {@link #share} requests, which deduplicate the blocks of two objects. They run in order, because a
     * request may depend on the result of the previous one.
     */
    private final ArrayDeque<Sharing> shares = new ArrayDeque<>();

    private Reactor.@Nullable Timer timer;
    private final boolean hasOrphanedSpace;
    private boolean failed;
    private boolean closed;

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
        this.isReadOnly = isReadOnly;
        reactor = task -> {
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
        reads = new NonBlockingDatabaseReader(db, new InlineReadPolicy(workers::nanoTime, workers::diskReads));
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
        listings = new ObjectKeyLister(parts);
        capacity = new SpaceUsageTracker(devices, parts, options.blockBytes(), workers, reactor, events);
        compactions = new CompactionScheduler(db, committer, workers, reactor);
        diskReads = new AsyncDiskReader(parts, workers, owner, reactor, events::eased);
        submitter = new TransactionSubmitter(parts, diskReads, listings, capacity, compactions, reactor, this::fail);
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
            ExtentStore.this.lookUp(reading, done);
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
        if (isWritable()) {
            timer = owner.schedule(TICK, this::tick);
            parts.writeBack().demand();
            capacity.tick();
            parts.io().tick();
            compactions.tick(capacity.isNearlyFull(), capacity.poolsWithOmaps());
        }
    }

    @Override
    public void submit(Transaction transaction, Runnable committed) {
        if (closed || isReadOnly) {
            throw new IllegalStateException(closed ? "the store is closed" : "the store is read-only");
        }
        if (!failed) {
            submitter.submit(transaction, committed);
        }
    }

    private boolean isWritable() {
        return !closed && !failed && !isReadOnly;
    }

    @Override
    public void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
        List<ObjectChange.Write> plain = writes.stream()
                .filter(write -> submitter
                                .compression
                                .apply(PoolUsageTotals.poolOf(write.object()))
                                .mode()
                        == CompressionPolicy.Mode.NONE)
                .toList();
        long bytes = plain.stream().mapToLong(write -> write.data().size()).sum();
        if (!isWritable() || bytes == 0 || capacity.delays(bytes)) {
            ready.accept(StagedWrites.NONE);
            return;
        }
        lookUp(() -> Optional.ofNullable(StagedData.allocate(parts.space(), plain)), staged -> {
            if (staged.isEmpty()) {
                ready.accept(StagedWrites.NONE);
            } else {
                capacity.submitted(bytes, 0, true);
                write(staged.get(), ready);
            }
        });
    }

    private void write(StagedData staged, Consumer<StagedWrites> ready) {
        List<BlockWrite> data = staged.writes();
        workers.write(() -> {
            try {
                parts.io().write(data);
                parts.io().sync();
            } catch (RuntimeException | OutOfMemoryError e) {
                reactor.execute(() ->
                        fail(e instanceof StoreException why ? why : StoreException.failed("write the block file", e)));
                return;
            }
            reactor.execute(() -> {
                if (isWritable()) {
                    ready.accept(staged);
                }
            });
        });
    }

    @Override
    public <T> void lookUp(Supplier<T> reading, Consumer<? super T> done) {
        lookUp(reading, done, NonBlockingStoreAttempt.FIRST);
    }

    private <T> void lookUp(Supplier<T> reading, Consumer<? super T> done, NonBlockingStoreAttempt attempt) {
        if (failed) {
            return; // The reader would miss the transactions that were dropped, and take that for damage.
        }
        T result;
        boolean goesOn = false;
        NonBlockingStoreAttempt before = reads.enter(attempt);
        try {
            result = reading.get();
        } catch (CacheMissException e) {
            goesOn = true;
            if (e == behindBacklog) {
                submitter.onProgress(() -> {
                    if (!closed) {
                        lookUp(reading, done, attempt);
                    }
                });
            } else {
                diskReads.read(e, results -> lookUp(reading, done, attempt.with(results)));
            }
            return;
        } catch (DamagedRefcountsException e) {
            fail(e.toFailure());
            return;
        } finally {
            reads.enter(before);
            if (!goesOn) {
                listings.ended(attempt);
            }
        }
        done.accept(result);
    }

    /** Returns an object's onode as all submitted transactions have left it, or null if the object does not exist. */
    private @Nullable Onode find(CollectionId collection, ObjectId object) {
        TransactionBacklog backlog = submitter.backlog;
        if (!backlog.isEmpty() && backlog.changes(collection, object)) {
            awaitBacklog();
        }
        return catalog.find(collection, object);
    }

    private void awaitBacklog() {
        if (!reads.mayWait()) {
            throw behindBacklog;
        }
        submitter.finishBacklog();
    }

    @Override
    public boolean reclaim(int most, Runnable done) {
        if (!isWritable() || catalog.removed().isEmpty()) {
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
        lookUp(
                () -> {
                    submitter.submitOwn(build, done, visible);
                    return true;
                },
                _ -> {});
    }

    private void fail(StoreException why) {
        if (isReadOnly) {
            onFailure.accept(why);
        } else if (isWritable()) {
            failed = true;
            submitter.end();
            parts.writeBack().stop();
            capacity.stop();
            parts.committer().halt(why);
            onFailure.accept(why);
        } else if (!failed) {
            failed = true;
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
        Onode onode = find(collection, object);
        return onode == null ? -1 : onode.size;
    }

    @Override
    public void read(CollectionId collection, ObjectId object, long offset, long length, ReadCallback done) {
        Onode onode;
        try {
            onode = find(collection, object);
            if (onode == null) {
                throw new StoreException(StoreException.Kind.NO_SUCH_OBJECT, object + " is not in " + collection);
            }
        } catch (StoreException e) {
            done.failed(e);
            return;
        }
        diskReads.read(refOf(collection, object), onode, offset, length, done);
    }

    private OnodeKey refOf(CollectionId collection, ObjectId object) {
        return new OnodeKey(catalog.ranges().range(collection).shard(), object);
    }

    @Override
    public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
        Onode onode = find(collection, object);
        return onode == null ? null : onode.attribute(name);
    }

    @Override
    public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? Collections.emptySortedMap() : onode.attributes().toMap();
    }

    @Override
    public long recordBytes(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? 0 : onode.weight();
    }

    @Override
    public Bytes omapHeader(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? Bytes.EMPTY : onode.omapHeader;
    }

    @Override
    public void visitOmap(CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        Onode onode = find(collection, object);
        if (onode == null || !onode.hasOmap) {
            return;
        }
        prepareOmap(object, onode);
        diskReads.visitOmap(OmapWriter.family(object), onode, first, visitor);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(CollectionId collection, ObjectId object, Iterable<Bytes> keys) {
        return omapValues(collection, object, keys, Long.MAX_VALUE);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(
            CollectionId collection, ObjectId object, Iterable<Bytes> keys, long maxBytes) {
        Onode onode = find(collection, object);
        if (onode == null || !onode.hasOmap) {
            return Collections.emptySortedMap();
        }
        prepareOmap(object, onode);
        TreeMap<Bytes, Bytes> values = new TreeMap<>();
        long[] bytes = {0};
        CacheMissException.readAll(keys, key -> {
            Bytes value = bytes[0] > maxBytes ? null : omapValue(OmapWriter.family(object), onode, key);
            if (value != null && values.put(key, value) == null) {
                bytes[0] += value.size();
            }
        });
        return values;
    }

    private @Nullable Bytes omapValue(ColumnFamily family, Onode onode, Bytes key) {
        Bytes inPage = reads.lookups.find(onode.pages, key);
        if (inPage != null) {
            return inPage;
        }
        byte[] single = reads.find(family, OmapWriter.key(onode, key));
        return single == null ? null : Bytes.wrap(single);
    }

    /**
     * Waits until all submitted changes of an object's omap have been applied to the database, so that the omap can be
     * read.
     *
     * @throws StoreException if the omap is marked as damaged
     */
    private void prepareOmap(ObjectId object, Onode onode) {
        if (onode.isOmapDamaged) {
            throw StoreException.damaged("the omap of " + object + " has lost pairs to damage");
        }
        parts.settleOmap(onode.number);
    }

    @Override
    public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        CollectionHashRange range = rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        List<ObjectId> all = new ArrayList<>();
        for (CollectionHashRange.ObjectIdSpan part : range.spans(from, to)) {
            if (all.size() < max) {
                all.addAll(list(range, part, max - all.size()));
            }
        }
        return all;
    }

    /**
     * Returns a collection's hash range for a listing, or null if the collection does not exist. First waits until no
     * queued transaction changes the collection.
     */
    private @Nullable CollectionHashRange rangeToList(CollectionId collection) {
        if (exists(collection) && submitter.backlog.changes(collection)) {
            awaitBacklog();
        }
        return catalog.ranges().find(collection);
    }

    private List<ObjectId> list(CollectionHashRange range, CollectionHashRange.ObjectIdSpan part, int max) {
        int shard = range.shard();
        TreeSet<ObjectId> some = new TreeSet<>();
        long enough = (long) max + pending.gone(shard, part.first(), part.end());
        byte[] first = ObjectKeyCodec.key(shard, part.first());
        byte[] end = ObjectKeyCodec.key(shard, part.end());
        try {
            listings.keys(range, ColumnFamily.OBJECTS, first, end, enough)
                    .forEach(key -> some.add(ObjectKeyCodec.object(key.toArray())));
        } catch (StoreException e) {
            fail(e); // the store no longer knows which objects exist
            throw e;
        }
        pending.amend(shard, part.first(), part.end(), catalog.removed(), some);
        return some.stream().limit(max).toList();
    }

    @Override
    public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        CollectionHashRange range = rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        parts.settleAll();
        return SnapToObjectIndex.find(listings, range, snapshot, from, max);
    }

    @Override
    public List<Extent> extents(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? List.of() : parts.reader().written(onode);
    }

    @Override
    public void share(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        if (isWritable() && shares.size() < MAX_SHARES) {
            shares.add(new Sharing(collection, one, other, equal));
            if (shares.size() == 1) {
                shareNext();
            }
        }
    }

    private void shareNext() {
        if (isWritable()) {
            lookUp(() -> submitSharing(shares.element()), waits -> {
                if (!waits) {
                    shared();
                }
            });
        }
    }

    /** Submits the sharing of two objects' blocks. Returns whether the next one waits for its commit. */
    private boolean submitSharing(Sharing next) {
        CollectionId collection = next.collection;
        if (!hasBlocks(collection, next.one) || !hasBlocks(collection, next.other)) {
            return false;
        }
        boolean isLarge = Objects.requireNonNull(find(collection, next.other)).attributeBytes() > LARGE_ATTRIBUTE_BYTES;
        submitter.submitOwn(
                writer -> writer.share(refOf(collection, next.one), refOf(collection, next.other), next.equal),
                isLarge ? this::shared : () -> {},
                isLarge ? JournalCommitter.ApplyUrgency.SOON : JournalCommitter.ApplyUrgency.LATER);
        return isLarge;
    }

    private void shared() {
        shares.remove();
        if (!shares.isEmpty()) {
            reactor.execute(this::shareNext);
        }
    }

    private boolean hasBlocks(CollectionId collection, ObjectId object) {
        return StoreException.unlessFailed(() -> find(collection, object))
                .filter(onode -> onode.blocks > 0)
                .isPresent();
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
        return !closed && compactions.compact(done);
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
        if (closed) {
            return;
        }
        closed = true;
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
        if (!closed) {
            closed = true;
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
