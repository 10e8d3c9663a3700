package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.LentBuffer;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.Attempt;
import io.spirula.osd.store.Backlog;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CollectionRange;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.CountingFilter;
import io.spirula.osd.store.disk.DirectFile;
import io.spirula.osd.store.disk.RocksBatch;
import io.spirula.osd.store.disk.Slots;
import io.spirula.osd.store.rocks.RocksCatalog.Ref;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object store in a RocksDB database and a block file, which has the large blocks of data. Every block and record
 * has a CRC32C, which every read verifies.
 *
 * <p>The reactor turns each transaction into a batch of changes for RocksDB. Large data goes to free slots of the block
 * file instead. The commit thread syncs the block file, appends all waiting batches to the journal with one sync, and
 * later writes them to RocksDB. Until then, reads find the changes in {@link Pending}. So a crash leaves either the old
 * records, whose slots were not overwritten, or the new records with their data.
 */
public final class RocksStore implements ObjectStore {
    private static final String BLOCK_FILE = "block";
    /** Thrown by a look-up that needs an object which a transaction in the backlog changes. */
    private final NotInMemory behindBacklog = new NotInMemory(List.of());

    private final FailureHandler onFailure;
    private final RocksDatabase db;
    private final RocksCatalog catalog;
    private final Pending pending = new Pending();
    private final RemovedRecords removed;
    private final Slots slots;
    private final SharedBlocks sharedBlocks = new SharedBlocks();
    private final BlockIo io;
    private final RocksCommitter committer;
    private final StoredBlocks blocks;
    private final SnapshotIndex snapshots;
    private final Executor reactor;
    private final RocksCompaction compaction;
    private final RocksUsage usage;
    private final DiskReads diskReads;
    private final RocksSubmitter submitter;
    private final Folding folding;
    private boolean failed;
    private boolean closed;

    /**
     * Creates an empty store in {@code directory}, which may contain other files. Throws StoreException if there is a
     * store already.
     */
    public static void create(Path directory) {
        RocksDatabase.create(directory);
    }

    /**
     * Opens the store in {@code directory}. Throws StoreException if there is none, if it has an unknown format, or if
     * another process uses it.
     */
    public static RocksStore open(Path directory, RocksOptions options, Reactor reactor, FailureHandler onFailure) {
        return open(directory, options, reactor, onFailure, DirectFile::open);
    }

    /** @param opener opens the block file and the files of the journal */
    static RocksStore open(
            Path directory, RocksOptions options, Reactor reactor, FailureHandler onFailure, BlockFile.Opener opener) {
        RocksDatabase db = RocksDatabase.open(directory, options, opener);
        try {
            return new RocksStore(directory, options, reactor, onFailure, db, blockFile(directory, opener));
        } catch (RuntimeException e) {
            db.close();
            throw e;
        }
    }

    static BlockFile blockFile(Path directory, BlockFile.Opener opener) {
        try {
            return opener.open(directory.resolve(BLOCK_FILE));
        } catch (IOException e) {
            throw StoreException.io("cannot open the block file in " + directory + ": " + e.getMessage(), e);
        }
    }

    private RocksStore(
            Path directory,
            RocksOptions options,
            Reactor owner,
            FailureHandler onFailure,
            RocksDatabase db,
            BlockFile file) {
        this.onFailure = onFailure;
        reactor = task -> {
            try {
                owner.execute(task);
            } catch (RejectedExecutionException e) {
                // A daemon that fails stops its reactor without waiting for the store's threads.
            }
        };
        compaction = new RocksCompaction(db, reactor, owner.clock());
        this.db = db;
        usage = new RocksUsage(directory, db, options.blockBytes(), reactor, this::fail);
        catalog = new RocksCatalog(db, pending, options.cachedObjects());
        removed = new RemovedRecords(db, catalog, pending);
        slots = new Slots((int) Math.min(Integer.MAX_VALUE, options.blockBytes() / Onode.CHUNK));
        slots.assumeAllocated((int) (directory.resolve(BLOCK_FILE).toFile().length() / Onode.CHUNK));
        readRecords(new CountingFilter(options.filterBytes()));
        io = new BlockIo(file);
        committer =
                new RocksCommitter(db, io, options, reactor, pending::removeUpTo, e -> reactor.execute(() -> fail(e)));
        blocks = new StoredBlocks(db, pending, io, committer, options.dataCacheBytes());
        snapshots = new SnapshotIndex(db, blocks);
        diskReads = new DiskReads(db, io, blocks, slots, reactor, () -> file.openWaits(owner));
        submitter = new RocksSubmitter(
                db, catalog, pending, blocks, slots, sharedBlocks, io, committer, diskReads, this::fail);
        folding = new Folding(this, catalog, blocks, slots, diskReads, submitter);
        db.onBackgroundError(e -> reactor.execute(() -> fail(e)));
    }

    /** Reads all objects' records, to count them and the users of shared blocks, and to find the OSD's own objects. */
    private void readRecords(CountingFilter existing) {
        RocksBatch own = new RocksBatch(1024);
        db.reads().eachRecord(ObjectKeys.FIRST, ObjectKeys.END, (key, value) -> {
            try {
                Ref ref = Ref.of(key);
                existing.add(ref.hashCode());
                Onode onode = RocksCatalog.decode(RocksDatabase.checked(value, "a record"), ref.object());
                onode.places().forEach(place -> slots.addReference(place.slot()));
                onode.shared().forEach(sharedBlocks::add);
                catalog.fragmented.changed(ref, onode);
                catalog.noteOwn(ref, onode, own);
            } catch (StoreException | MalformedInput e) {
                // Reads of this object report the damage.
            }
            return true;
        });
        catalog.use(existing);
        if (!own.isEmpty()) {
            db.write(own);
        }
    }

    @Override
    public void submit(Transaction transaction, Runnable committed) {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        if (!failed) {
            submitter.submit(transaction, committed);
        }
    }

    @Override
    public void stage(List<ObjectChange.Write> writes, Consumer<Staged> ready) {
        List<Bytes> blocks = StagedBlocks.of(writes);
        List<BlockIo.SlotData> data = closed || failed ? List.of() : place(blocks);
        if (data.isEmpty()) {
            ready.accept(Staged.NONE);
            return;
        }
        List<Place> places = new ArrayList<>(data.size());
        io.stage(
                data,
                () -> {
                    data.forEach(d -> places.add(Place.of(d.slot(), d.data())));
                    reactor.execute(() -> {
                        if (!closed && !failed) {
                            ready.accept(new StagedBlocks(slots, blocks, places));
                        }
                    });
                },
                why -> reactor.execute(() -> fail(why)));
    }

    /**
     * Allocates a slot for each block. Returns an empty list if there are not enough free slots; the transaction then
     * fails for lack of space.
     */
    private List<BlockIo.SlotData> place(List<Bytes> blocks) {
        List<BlockIo.SlotData> data = new ArrayList<>(blocks.size());
        slots.seek(blocks.size());
        try {
            for (Bytes block : blocks) {
                data.add(new BlockIo.SlotData(slots.take(), LentBuffer.keep(block)));
            }
        } catch (StoreException full) {
            data.forEach(d -> slots.free(d.slot()));
            return List.of();
        }
        return data;
    }

    @Override
    public <T> void lookUp(Supplier<T> reads, Consumer<? super T> done) {
        lookUp(reads, done, Attempt.FIRST);
    }

    private <T> void lookUp(Supplier<T> reads, Consumer<? super T> done, Attempt attempt) {
        T result;
        Attempt before = db.reads().enter(attempt);
        try {
            result = reads.get();
        } catch (NotInMemory e) {
            if (e == behindBacklog) {
                submitter.backlog.onProgress(() -> {
                    if (!closed) {
                        lookUp(reads, done, attempt);
                    }
                });
            } else {
                diskReads.read(e, results -> lookUp(reads, done, attempt.with(results)));
            }
            return;
        } finally {
            db.reads().enter(before);
        }
        done.accept(result);
    }

    /** Returns an object's record as all submitted transactions have left it, or null if the object does not exist. */
    private @Nullable Onode find(CollectionId collection, ObjectId object) {
        Backlog backlog = submitter.backlog;
        if (!backlog.isEmpty() && backlog.changes(collection, object)) {
            awaitBacklog();
        }
        return catalog.find(collection, object);
    }

    private void awaitBacklog() {
        if (!db.reads().mayWait()) {
            throw behindBacklog;
        }
        submitter.finishBacklog();
    }

    @Override
    public boolean reclaim(int most, Runnable done) {
        if (closed || failed || catalog.removed().isEmpty()) {
            return false;
        }
        lookUp(() -> findRemoved(most), found -> {
            if (found != null) {
                submitter.reclaim(found, done);
            }
        });
        return true;
    }

    @Override
    public SortedMap<Long, io.spirula.osd.store.PoolUsage> poolUsage() {
        return new TreeMap<>();
    }

    public boolean fold(Runnable done) {
        return !closed && !failed && folding.begin(done);
    }

    private RemovedRecords.@Nullable Found findRemoved(int most) {
        try {
            return removed.find(most);
        } catch (StoreException e) {
            fail(e);
            return null;
        }
    }

    /** Runs {@code task} while background work does not change the store's files. */
    void withoutBackgroundWork(Runnable task) {
        db.withoutBackgroundWork(task);
    }

    private void fail(StoreException why) {
        if (!failed && !closed) {
            failed = true;
            submitter.end();
            committer.halt();
            onFailure.accept(why);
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
    public void read(CollectionId collection, ObjectId object, long offset, long length, ReadDone done) {
        ReadPlan plan;
        Bytes data;
        try {
            Onode onode = find(collection, object);
            if (onode == null) {
                throw new StoreException(StoreException.Kind.NO_SUCH_OBJECT, object + " is not in " + collection);
            }
            plan = blocks.plan(onode, offset, length, done.isForClient());
            data = blocks.executeAtOnce(plan);
        } catch (StoreException e) {
            done.failed(e);
            return;
        }
        if (data != null) {
            plan.fillCache();
            done.done(data);
        } else {
            diskReads.read(plan, done);
        }
    }

    @Override
    public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
        Onode onode = find(collection, object);
        return onode == null ? null : onode.attributes.get(name);
    }

    @Override
    public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? Collections.emptySortedMap() : new TreeMap<>(onode.attributes);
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
        NotInMemory.readAll(keys, key -> {
            Bytes value = bytes[0] > maxBytes ? null : omapValue(OmapWriter.family(object), onode, key);
            if (value != null && values.put(key, value) == null) {
                bytes[0] += value.size();
            }
        });
        return values;
    }

    private @Nullable Bytes omapValue(int family, Onode onode, Bytes key) {
        Bytes inPage = db.reads().lookups.find(onode.pages, key);
        if (inPage != null) {
            return inPage;
        }
        byte[] single = db.reads().find(family, OmapWriter.key(onode, key));
        return single == null ? null : Bytes.wrap(single);
    }

    /** Waits until the database has an object's whole omap. Throws StoreException if the omap is known as damaged. */
    private void prepareOmap(ObjectId object, Onode onode) {
        if (onode.isOmapDamaged) {
            throw StoreException.damaged("the omap of " + object + " has lost pairs to damage");
        }
        blocks.settleOmap(onode.number);
    }

    @Override
    public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        CollectionRange range = rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        List<ObjectId> all = new ArrayList<>();
        for (CollectionRange.Span part : range.spans(from, to)) {
            if (all.size() < max) {
                all.addAll(list(range, part, max - all.size()));
            }
        }
        return all;
    }

    /** Returns a collection's range once no transaction of the backlog changes it, or null if it does not exist. */
    private @Nullable CollectionRange rangeToList(CollectionId collection) {
        if (exists(collection) && submitter.backlog.changes(collection)) {
            awaitBacklog();
        }
        return catalog.ranges().find(collection);
    }

    private List<ObjectId> list(CollectionRange range, CollectionRange.Span part, int max) {
        int shard = range.shard();
        boolean hasRemoved = catalog.removed().overlap(range);
        TreeSet<ObjectId> some = new TreeSet<>();
        long enough = (long) max + pending.gone(shard, part.first(), part.end());
        byte[] first = ObjectKeys.key(shard, part.first());
        try {
            db.reads().eachRecord(first, ObjectKeys.key(shard, part.end()), (key, value) -> {
                ObjectId object = ObjectKeys.object(key);
                if (!hasRemoved || !catalog.removed().contain(new Ref(shard, object), value)) {
                    some.add(object);
                }
                return some.size() < enough;
            });
        } catch (StoreException e) {
            fail(e); // the store no longer knows which objects exist
            throw e;
        }
        pending.amend(shard, part.first(), part.end(), catalog.removed(), some);
        return some.stream().limit(max).toList();
    }

    @Override
    public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        CollectionRange range = rangeToList(collection);
        if (range == null) {
            return List.of();
        }
        boolean hasRemoved = catalog.removed().overlap(range);
        return snapshots.find(range, snapshot, from, max, object -> !hasRemoved || exists(collection, object));
    }

    @Override
    public List<Extent> extents(CollectionId collection, ObjectId object) {
        Onode onode = find(collection, object);
        return onode == null ? List.of() : onode.extents();
    }

    @Override
    public void share(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        lookUp(() -> hasBlocks(collection, one) && hasBlocks(collection, other), have -> {
            if (have) {
                int shard = catalog.ranges().range(collection).shard();
                submitter.share(new Ref(shard, one), new Ref(shard, other), equal);
            }
        });
    }

    private boolean hasBlocks(CollectionId collection, ObjectId object) {
        return StoreException.unlessFailed(() -> find(collection, object))
                .flatMap(onode -> onode.places().findAny())
                .isPresent();
    }

    @Override
    public Usage usage() {
        Usage now = usage.get(slots, io);
        if (!closed && usage.needsCompaction(now)) {
            long newest = pending.newest();
            compaction.beginIfDue(newest, () -> committer.awaitWritten(newest));
        }
        return now;
    }

    @Override
    public Duration oldestOperationAge() {
        return io.operations.oldestAge();
    }

    @Override
    public boolean compact(Consumer<@Nullable StoreException> done) {
        long newest = pending.newest();
        return !closed && compaction.begin(() -> committer.awaitWritten(newest), done);
    }

    @Override
    public CacheUse cacheUse() {
        return catalog.cacheUse();
    }

    @Override
    public void forgetCached() {
        catalog.forgetCached();
        blocks.cache.clear();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            diskReads.close();
            submitter.finishBacklog();
            committer.close();
            io.close();
            compaction.stop();
            db.close();
        }
    }
}
