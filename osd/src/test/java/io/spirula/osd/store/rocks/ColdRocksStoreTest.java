package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract test on a store with hardly any cache, whose reads never wait for the disk. */
@Tag(Tier.CI)
class ColdRocksStoreTest extends ObjectStoreContract {
    private static final StoreOptions NO_CACHE = new StoreOptions(8 << 20, 1, 64 << 20, 1, 1 << 30);

    @TempDir
    Path temporary;

    private int copies;
    private StoreFiles.@Nullable Opened opened;
    private Path directory = Path.of("");

    @Override
    ObjectStore open() {
        if (copies == 0) {
            copies = 1;
            directory = temporary.resolve("store1");
            RocksExtentStoreFactory.create(directory);
        }
        opened = StoreFiles.Opened.in(directory, NO_CACHE, reactor, e -> {
            throw e;
        });
        return new LookingStore(opened.store());
    }

    @Override
    void crash(ObjectStore crashed) {
        Path copy = temporary.resolve("store" + ++copies);
        Objects.requireNonNull(opened).copyTo(copy);
        crashed.close();
        directory = copy;
    }

    /** Runs each read as a look-up, and runs the reactor until the look-up has its result. */
    private final class LookingStore implements ObjectStore {
        private final ExtentStore store;

        LookingStore(ExtentStore store) {
            this.store = store;
        }

        private <T extends @Nullable Object> T ask(Supplier<T> read) {
            List<Supplier<T>> answers = new ArrayList<>();
            store.lookUp(() -> answer(read), answers::add);
            reactor.runUntil(() -> !answers.isEmpty());
            return answers.getFirst().get();
        }

        private static <T extends @Nullable Object> Supplier<T> answer(Supplier<T> read) {
            try {
                T value = read.get();
                return () -> value;
            } catch (StoreException e) {
                return () -> {
                    throw e;
                };
            }
        }

        @Override
        public void submit(Transaction transaction, Runnable committed) {
            store.submit(transaction, committed);
        }

        @Override
        public void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
            store.stage(writes, ready);
        }

        @Override
        public <T> void lookUp(Supplier<T> reads, Consumer<? super T> done) {
            store.lookUp(reads, done);
        }

        @Override
        public List<CollectionId> collections() {
            return store.collections();
        }

        @Override
        public boolean exists(CollectionId collection) {
            return store.exists(collection);
        }

        @Override
        public long size(CollectionId collection, ObjectId object) {
            return ask(() -> store.size(collection, object));
        }

        @Override
        public void read(CollectionId collection, ObjectId object, long offset, long length, ReadCallback done) {
            ask(() -> {
                store.read(collection, object, offset, length, done);
                return true;
            });
        }

        @Override
        public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
            return ask(() -> store.attribute(collection, object, name));
        }

        @Override
        public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
            return ask(() -> store.attributes(collection, object));
        }

        @Override
        public Bytes omapHeader(CollectionId collection, ObjectId object) {
            return ask(() -> store.omapHeader(collection, object));
        }

        @Override
        public void visitOmap(
                CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
            for (Map.Entry<Bytes, Bytes> pair : omap(collection, object, null, Integer.MAX_VALUE)
                    .tailMap(first)
                    .entrySet()) {
                if (!visitor.test(pair.getKey(), pair.getValue())) {
                    return;
                }
            }
        }

        @Override
        public SortedMap<Bytes, Bytes> omap(CollectionId collection, ObjectId object, @Nullable Bytes after, int max) {
            return ask(() -> store.omap(collection, object, after, max));
        }

        @Override
        public SortedMap<Bytes, Bytes> omapValues(CollectionId collection, ObjectId object, Iterable<Bytes> keys) {
            return ask(() -> store.omapValues(collection, object, keys));
        }

        @Override
        public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
            return ask(() -> store.withSnapshot(collection, snapshot, from, max));
        }

        @Override
        public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
            return ask(() -> store.list(collection, from, to, max));
        }

        @Override
        public List<Extent> extents(CollectionId collection, ObjectId object) {
            return ask(() -> store.extents(collection, object));
        }

        @Override
        public DiskSpaceUsage usage() {
            return store.usage();
        }

        @Override
        public Duration oldestOperationAge() {
            return store.oldestOperationAge();
        }

        @Override
        public boolean compact(Consumer<@Nullable StoreException> done) {
            return store.compact(done);
        }

        @Override
        public CacheStats cacheStats() {
            return store.cacheStats();
        }

        @Override
        public void dropCaches() {
            store.dropCaches();
        }

        @Override
        public boolean reclaim(int most, Runnable done) {
            return store.reclaim(most, done);
        }

        @Override
        public SortedMap<Long, io.spirula.osd.store.PoolUsage> poolUsage() {
            return store.poolUsage();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
