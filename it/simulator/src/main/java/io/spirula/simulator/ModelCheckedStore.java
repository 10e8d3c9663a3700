package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The object store of a simulated OSD that checks the production store against an in-memory reference model (see
 * {@link ExtentStoreDisk}). Both get each transaction. Results and completions come from the production store, and the
 * run fails if the model has another result.
 *
 * <p>Faults that corrupt onodes or omap entries are injected only into the model. Reads of such objects fail, too.
 */
final class ModelCheckedStore implements ObjectStore {
    private final SimHost host;
    private final ExtentStoreDisk disk;
    private final ObjectStore real;
    private final MemoryStore model;

    ModelCheckedStore(SimHost host, ExtentStoreDisk disk, ObjectStore real, MemoryStore model) {
        this.host = host;
        this.disk = disk;
        this.real = real;
        this.model = model;
    }

    @Override
    public void submit(Transaction transaction, Runnable committed) {
        if (disk.hasStoreFailed()) {
            return;
        }
        model.submit(transaction, committed);
        long life = host.incarnation();
        real.submit(disk.transactions.submitted(transaction), () -> {
            if (host.incarnation() == life) { // The completion before this one may have crashed the OSD.
                disk.acknowledged(transaction);
                model.commit(transaction);
            }
        });
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        if (!holds && !disk.hasStoreFailed()) { // A store that has failed drops transactions.
            throw disk.failure(otherwise.get());
        }
    }

    private <T> T both(String what, Object of, Function<ObjectStore, T> read) {
        T expected = read.apply(model);
        T found = read.apply(real);
        require(Objects.equals(found, expected), () -> what + " of " + of + ": " + found + " instead of " + expected);
        return found;
    }

    @Override
    public void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
        real.stage(writes, ready);
    }

    @Override
    public <T> void lookUp(Supplier<T> reads, Consumer<? super T> done) {
        real.lookUp(reads, done);
    }

    @Override
    public List<CollectionId> collections() {
        return both("the collections", "the store", CommitOrderTracker::collectionsOf);
    }

    @Override
    public boolean exists(CollectionId collection) {
        return both("the existence", collection, store -> store.exists(collection));
    }

    @Override
    public long size(CollectionId collection, ObjectId object) {
        return both("the size", object, store -> store.size(collection, object));
    }

    @Override
    public void read(CollectionId collection, ObjectId object, long offset, long length, ReadCallback done) {
        model.read(collection, object, offset, length, new ReadCallback() {
            @Override
            public void done(Bytes expected) {
                real.read(collection, object, offset, length, new ComparingReadCallback(object, expected, done));
            }

            @Override
            public void failed(StoreException why) {
                done.failed(why);
            }
        });
    }

    private final class ComparingReadCallback implements ReadCallback {
        private final ObjectId object;
        private final Bytes expected;
        private final ReadCallback reader;

        ComparingReadCallback(ObjectId object, Bytes expected, ReadCallback reader) {
            this.object = object;
            this.expected = expected;
            this.reader = reader;
        }

        @Override
        public void done(Bytes data) {
            require(data.equals(expected), () -> "a read of " + object + " returns wrong bytes");
            reader.done(data);
        }

        @Override
        public void failed(StoreException why) {
            require(disk.explains(why), () -> "a read of " + object + " fails: " + why.getMessage());
            reader.failed(why);
        }

        @Override
        public boolean isForClient() {
            return reader.isForClient();
        }

        @Override
        public boolean mayLend() {
            return reader.mayLend();
        }
    }

    @Override
    public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
        return both("an attribute", object, store -> Optional.ofNullable(store.attribute(collection, object, name)))
                .orElse(null);
    }

    @Override
    public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
        return both("the attributes", object, store -> store.attributes(collection, object));
    }

    @Override
    public long recordBytes(CollectionId collection, ObjectId object) {
        size(collection, object);
        return real.recordBytes(collection, object);
    }

    @Override
    public Bytes omapHeader(CollectionId collection, ObjectId object) {
        return both("the omap header", object, store -> store.omapHeader(collection, object));
    }

    @Override
    public void visitOmap(CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        size(collection, object);
        if (JoinedLogPages.occurIn(object)) {
            SortedMap<Bytes, Bytes> expected = model.omap(collection, object, null, Integer.MAX_VALUE);
            SortedMap<Bytes, Bytes> found = real.omap(collection, object, null, Integer.MAX_VALUE);
            require(
                    JoinedLogPages.split(object, found, expected).equals(expected),
                    () -> "the omap of " + object + ": " + found + " instead of " + expected);
            real.visitOmap(collection, object, first, visitor);
            return;
        }
        Bytes[] next = {first};
        boolean[] goesOn = {true};
        real.visitOmap(collection, object, first, (key, value) -> {
            requireNextPair(collection, object, next[0], Map.of(key, value));
            next[0] = ObjectStore.keyAfter(key);
            goesOn[0] = visitor.test(key, value);
            return goesOn[0];
        });
        if (goesOn[0]) {
            requireNextPair(collection, object, next[0], Map.of());
        }
    }

    private void requireNextPair(CollectionId collection, ObjectId object, Bytes first, Map<Bytes, Bytes> found) {
        Map<Bytes, Bytes> expected = new TreeMap<>();
        model.visitOmap(collection, object, first, (key, value) -> {
            expected.put(key, value);
            return false;
        });
        require(found.equals(expected), () -> "a pair of " + object + ": " + found + " instead of " + expected);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(CollectionId collection, ObjectId object, Iterable<Bytes> keys) {
        return both("omap values", object, store -> store.omapValues(collection, object, keys));
    }

    @Override
    public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        return both("the objects", collection, store -> store.list(collection, from, to, max));
    }

    @Override
    public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        return both("the cloned objects", collection, store -> store.withSnapshot(collection, snapshot, from, max));
    }

    /** Returns the real store's extents, which must cover the model's. They may also cover short holes. */
    @Override
    public List<Extent> extents(CollectionId collection, ObjectId object) {
        List<Extent> written = model.extents(collection, object);
        List<Extent> found = real.extents(collection, object);
        require(
                written.stream().allMatch(part -> found.stream().anyMatch(whole -> includes(whole, part))),
                () -> "the extents of " + object + ": " + found + " instead of " + written);
        return found;
    }

    private static boolean includes(Extent whole, Extent part) {
        return whole.offset() <= part.offset() && part.offset() + part.length() <= whole.offset() + whole.length();
    }

    @Override
    public void share(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        real.share(collection, one, other, equal);
    }

    @Override
    public DiskSpaceUsage usage() {
        return real.usage();
    }

    @Override
    public SortedMap<Long, PoolUsage> poolUsage() {
        return real.poolUsage();
    }

    /** Ignores the pools' compression settings, because the seed decides which disks compress. */
    @Override
    public void compress(LongFunction<CompressionPolicy> ofPool) {}

    @Override
    public void watchQuotas(LongPredicate isAtQuota) {
        real.watchQuotas(isAtQuota);
    }

    /**
     * Returns how long the oldest I/O has been stuck on the hanging {@link SimDiskTiming}. The value comes from the
     * in-memory reference model, because the production store's simulated devices complete every I/O at once.
     */
    @Override
    public Duration oldestOperationAge() {
        return model.oldestOperationAge();
    }

    @Override
    public boolean compact(Consumer<@Nullable StoreException> done) {
        return real.compact(done);
    }

    @Override
    public CacheStats cacheStats() {
        return real.cacheStats();
    }

    @Override
    public void dropCaches() {
        real.dropCaches();
    }

    @Override
    public boolean reclaim(int most, Runnable done) {
        return real.reclaim(most, done);
    }

    @Override
    public void close() {
        real.close();
    }
}
