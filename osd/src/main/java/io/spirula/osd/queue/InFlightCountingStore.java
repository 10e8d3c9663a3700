package io.spirula.osd.queue;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store that counts its load in a {@link StoreInFlightBytes}: writes until they are durable, and reads until they are
 * completed. It also measures how long writes take.
 */
public final class InFlightCountingStore implements ObjectStore {
    private final ObjectStore store;
    private final StoreInFlightBytes load;
    private final LongSupplier nanoTime;
    private final PerfCounters counters = new PerfCounters("bluestore");
    private final LatencyCounter commits =
            counters.latency("commit_lat", PerfCounters.Description.shown("Average commit latency", "c_l", 10));

    /**
     * Wraps a store so that its writes and reads count in {@code load}.
     *
     * @param nanoTime the clock for latencies
     */
    public InFlightCountingStore(ObjectStore store, StoreInFlightBytes load, LongSupplier nanoTime) {
        this.store = store;
        this.load = load;
        this.nanoTime = nanoTime;
        counters.total(
                "onode_hits",
                PerfCounters.Description.shown("Sum for onode-lookups hit in the cache", "o_ht", 5),
                () -> store.cacheStats().hits());
        counters.total(
                "onode_misses",
                PerfCounters.Description.shown("Sum for onode-lookups missed in the cache", "o_ms", 5),
                () -> store.cacheStats().misses());
    }

    /** Returns the store's performance counters. They have the names of BlueStore's. */
    public List<PerfCounters> counters() {
        // Ceph's dashboard takes OSDs without this counter for FileStore's.
        PerfCounters files = new PerfCounters("bluefs");
        files.gauge(
                "wal_total_bytes",
                new PerfCounters.Description("Total bytes (wal device)", "walb", PerfCounters.SHOWN, "bytes"),
                () -> 0);
        return List.of(counters, files);
    }

    /** Returns the commit latency counter: the time from submitting a transaction until it is durable. */
    public LatencyCounter commits() {
        return commits;
    }

    @Override
    public void submit(Transaction transaction, Runnable committed) {
        long bytes = transaction.dataBytes();
        load.began(bytes);
        long since = nanoTime.getAsLong();
        try {
            store.submit(transaction, () -> {
                load.ended(bytes);
                commits.add(nanoTime.getAsLong() - since);
                committed.run();
            });
        } catch (RuntimeException e) {
            load.ended(bytes); // the store has not accepted the transaction
            throw e;
        }
    }

    @Override
    public void stage(List<ObjectChange.Write> writes, Consumer<StagedWrites> ready) {
        long bytes = writes.stream().mapToLong(write -> write.data().size()).sum();
        load.began(bytes);
        store.stage(writes, staged -> {
            load.ended(bytes);
            ready.accept(staged);
        });
    }

    @Override
    public <T> void lookUp(Supplier<T> reads, Consumer<? super T> done) {
        store.lookUp(reads, done);
    }

    @Override
    public void read(CollectionId collection, ObjectId object, long offset, long length, ReadCallback done) {
        long bytes = bytes(collection, object, offset, length);
        load.began(bytes);
        CountingReadCallback read = new CountingReadCallback(bytes, done);
        try {
            store.read(collection, object, offset, length, read);
        } catch (RuntimeException e) {
            read.end(); // the store has not accepted the read, or its reader has failed
            throw e;
        }
    }

    /**
     * A read callback that subtracts the read from the store's load exactly once, even if the wrapped callback throws.
     */
    private final class CountingReadCallback implements ReadCallback {
        private final long bytes;
        private final ReadCallback reader;
        private boolean ended;

        CountingReadCallback(long bytes, ReadCallback reader) {
            this.bytes = bytes;
            this.reader = reader;
        }

        @Override
        public void done(Bytes data) {
            end();
            reader.done(data);
        }

        @Override
        public void failed(StoreException why) {
            end();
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

        void end() {
            if (!ended) {
                ended = true;
                load.ended(bytes);
            }
        }
    }

    private long bytes(CollectionId collection, ObjectId object, long offset, long length) {
        try {
            long rest = store.size(collection, object) - offset;
            return Math.max(0, length <= 0 ? rest : Math.min(rest, length));
        } catch (StoreException e) {
            return 0; // the read will fail with the same error
        }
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
        return store.size(collection, object);
    }

    @Override
    public @Nullable Bytes attribute(CollectionId collection, ObjectId object, Bytes name) {
        return store.attribute(collection, object, name);
    }

    @Override
    public SortedMap<Bytes, Bytes> attributes(CollectionId collection, ObjectId object) {
        return store.attributes(collection, object);
    }

    @Override
    public Bytes omapHeader(CollectionId collection, ObjectId object) {
        return store.omapHeader(collection, object);
    }

    @Override
    public void visitOmap(CollectionId collection, ObjectId object, Bytes first, BiPredicate<Bytes, Bytes> visitor) {
        store.visitOmap(collection, object, first, visitor);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(CollectionId collection, ObjectId object, Iterable<Bytes> keys) {
        return store.omapValues(collection, object, keys);
    }

    @Override
    public SortedMap<Bytes, Bytes> omapValues(
            CollectionId collection, ObjectId object, Iterable<Bytes> keys, long maxBytes) {
        return store.omapValues(collection, object, keys, maxBytes);
    }

    @Override
    public long recordBytes(CollectionId collection, ObjectId object) {
        return store.recordBytes(collection, object);
    }

    @Override
    public List<ObjectId> list(CollectionId collection, ObjectId from, ObjectId to, int max) {
        return store.list(collection, from, to, max);
    }

    @Override
    public List<ObjectId> withSnapshot(CollectionId collection, long snapshot, ObjectId from, int max) {
        return store.withSnapshot(collection, snapshot, from, max);
    }

    @Override
    public List<Extent> extents(CollectionId collection, ObjectId object) {
        return store.extents(collection, object);
    }

    @Override
    public void share(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        store.share(collection, one, other, equal);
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
    public SortedMap<Long, PoolUsage> poolUsage() {
        return store.poolUsage();
    }

    @Override
    public void compress(LongFunction<CompressionPolicy> ofPool) {
        store.compress(ofPool);
    }

    @Override
    public void watchQuotas(LongPredicate isAtQuota) {
        store.watchQuotas(isAtQuota);
    }

    @Override
    public void close() {
        store.close();
    }
}
