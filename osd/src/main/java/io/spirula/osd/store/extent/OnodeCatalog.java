package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CacheByteLimit;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CollectionRanges;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of an {@link ExtentStore}: its collections, the allocation of object numbers, and a cache of onodes. It
 * also keeps the hash range of each removed collection, so that objects which still await deletion there stay
 * invisible.
 */
public final class OnodeCatalog {
    private static final int NUMBERS_PER_RESERVATION = 1 << 20;
    private static final byte[] NUMBERS_KEY = {'n'};
    /** The first byte of a collection's key. The value is the collection's number of bits. */
    private static final char RANGE = 'r';

    /**
     * The key prefix for the hash range of a removed collection. The value is the first object number that was assigned
     * after the removal.
     */
    private static final char REMOVED = 'd';
    /** The key prefix for an internal object of the OSD (a meta or pgmeta object). The value is the object's number. */
    private static final char OWN = 'o';

    /** Identifies an onode in the database: an object and its erasure code shard. */
    public record OnodeKey(int shard, ObjectId object) implements Comparable<OnodeKey> {
        /** Orders by shard and object, so that HashMap stays fast when a client gives many objects the same hash. */
        @Override
        public int compareTo(OnodeKey other) {
            return shard != other.shard ? Integer.compare(shard, other.shard) : object.compareTo(other.object);
        }

        // Explicit, because the record's own methods are slower and each transaction calls these many times.

        @Override
        public boolean equals(Object o) {
            return o instanceof OnodeKey other && shard == other.shard && object.equals(other.object);
        }

        @Override
        public int hashCode() {
            return 31 * object.hashCode() + shard;
        }

        public byte[] key() {
            return ObjectKeyCodec.key(shard, object);
        }

        public static OnodeKey of(byte[] key) {
            return new OnodeKey(ObjectKeyCodec.shard(key), ObjectKeyCodec.object(key));
        }
    }

    private static final int SMALL_RECORD_BYTES = 2048;
    private static final int LARGE_RECORDS_BYTES_MAX = 24 << 20;

    private final CacheByteLimit<OnodeKey> large = new CacheByteLimit<>(LARGE_RECORDS_BYTES_MAX);
    private final NonBlockingDatabaseReader reads;
    private final UnappliedOnodes pending;
    private final LruMap<OnodeKey, Onode> cache;
    private CollectionRanges ranges = new CollectionRanges();
    private RemovedCollectionRanges removed = new RemovedCollectionRanges();
    /**
     * The object numbers of the OSD's internal objects (meta and pgmeta) that have only an omap. The number is enough
     * to rebuild such an object's damaged onode.
     */
    private final Map<OnodeKey, Long> own = new HashMap<>();
    /**
     * A one-entry negative cache: the last object that was looked up and not found. It is usually looked up again right
     * away, and then created.
     */
    private @Nullable OnodeKey absent;

    private long nextObject;
    private long reserved;

    /** Reads the catalog of a database that no store has open. */
    public OnodeCatalog(KeyValueDatabase db) {
        this(new NonBlockingDatabaseReader(db), new UnappliedOnodes(), 1);
    }

    OnodeCatalog(NonBlockingDatabaseReader reads, UnappliedOnodes pending, int cachedObjects) {
        this.reads = reads;
        this.pending = pending;
        cache = new LruMap<>(cachedObjects);
        load(RANGE, (key, value) -> ranges.apply(new Transaction.CreateCollection(collection(key), value[0])));
        load(
                REMOVED,
                (key, value) ->
                        removed.add(new CollectionHashRange(collection(key), key[key.length - 1]), number(value)));
        load(OWN, (key, value) -> own.put(OnodeKey.of(Arrays.copyOfRange(key, 1, key.length)), number(value)));
        byte[] stored = reads.database().find(ColumnFamily.COLLECTIONS, NUMBERS_KEY);
        reserved = stored == null ? 1 : number(stored);
        nextObject = reserved;
    }

    private void load(char prefix, BiConsumer<byte[], byte[]> action) {
        reads.database()
                .forEach(
                        ColumnFamily.COLLECTIONS, new byte[] {(byte) prefix}, new byte[] {(byte) (prefix + 1)}, action);
    }

    private static long number(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    public CollectionRanges ranges() {
        return ranges;
    }

    RemovedCollectionRanges removed() {
        return removed;
    }

    /** Returns the object numbers of the OSD's internal objects (meta and pgmeta) that have only an omap. */
    public Map<OnodeKey, Long> own() {
        return Collections.unmodifiableMap(own);
    }

    /** A snapshot of the collection ranges, which {@link #restore} returns to if a transaction is aborted. */
    record SavedCollectionRanges(CollectionRanges ranges, RemovedCollectionRanges removed) {}

    SavedCollectionRanges checkpoint() {
        return new SavedCollectionRanges(ranges.copy(), removed.copy());
    }

    void restore(SavedCollectionRanges checkpoint) {
        ranges = checkpoint.ranges;
        removed = checkpoint.removed;
        absent = null;
    }

    /**
     * Creates, removes, splits or resizes a collection. The objects of a removed collection disappear immediately;
     * their onodes are deleted later.
     */
    void apply(Transaction.CollectionOp op, KeyValueBatch batch) {
        CollectionHashRange before = ranges.find(op.collection());
        List<CollectionHashRange> gone = ranges.apply(op);
        switch (op) {
            case Transaction.CreateCollection o -> put(o.collection(), batch);
            case Transaction.RemoveCollection o -> delete(o.collection(), batch);
            case Transaction.SplitCollection o -> {
                put(o.collection(), batch);
                put(o.child(), batch);
            }
            case Transaction.ResizeCollection o -> {
                if (!ranges.range(o.collection()).equals(before)) {
                    put(o.collection(), batch);
                }
                o.merged().forEach(id -> delete(id, batch));
            }
        }
        for (CollectionHashRange range : gone) {
            removed.add(range, nextObject);
            putNumber(removedKey(range), nextObject, batch);
            // After a failed transaction, the stored reservation may end below this limit.
            putNumber(NUMBERS_KEY, reserved, batch);
            cache.keySet().removeIf(ref -> RemovedCollectionRanges.has(range, ref));
        }
    }

    private void put(CollectionId id, KeyValueBatch batch) {
        CollectionHashRange range = ranges.range(id);
        byte[] key = key(RANGE, range.collection()).toBytes().toArray();
        batch.put(ColumnFamily.COLLECTIONS, key, Bytes.wrap(new byte[] {(byte) range.bits()}));
    }

    private static void putNumber(byte[] key, long number, KeyValueBatch batch) {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        batch.put(ColumnFamily.COLLECTIONS, key, Bytes.wrap(value));
    }

    private static void delete(CollectionId id, KeyValueBatch batch) {
        batch.delete(ColumnFamily.COLLECTIONS, key(RANGE, id).toBytes().toArray());
    }

    /** Forgets the hash range of a removed collection, once all its onodes have been deleted from the database. */
    void emptied(CollectionHashRange range, KeyValueBatch batch) {
        removed.remove(range);
        batch.delete(ColumnFamily.COLLECTIONS, removedKey(range));
    }

    /** Allocates a unique number, which prefixes the database keys of an object or of its omap pages. */
    long newNumber(ObjectId object, KeyValueBatch batch) {
        if (nextObject == reserved) {
            reserved += NUMBERS_PER_RESERVATION;
            putNumber(NUMBERS_KEY, reserved, batch);
        }
        return Onode.firstNumber(PoolUsageTotals.poolOf(object)) + nextObject++;
    }

    /**
     * Discards the reserved range of object numbers, so that the next new object reserves a new one. Needed when the
     * batch that recorded the reservation may never be written.
     */
    void forgetReservation() {
        reserved = nextObject;
    }

    /**
     * Returns an upper bound, exclusive, on the {@linkplain Onode#serial serial numbers} of all objects: the first one
     * that has not been reserved for allocation.
     */
    long firstUnreserved() {
        return reserved;
    }

    /** Returns an object's onode, or null if the collection or the object does not exist. */
    @Nullable
    Onode find(CollectionId id, ObjectId object) {
        CollectionHashRange range = ranges.find(id);
        return range != null && range.contains(object) ? find(new OnodeKey(range.shard(), object)) : null;
    }

    @Nullable
    Onode find(OnodeKey ref) {
        if (ref.equals(absent)) {
            return null;
        }
        Onode cached = cache.get(ref);
        if (cached != null) {
            return cached;
        }
        Onode onode = stored(ref);
        if (onode == null || removed.contain(ref, onode.number)) {
            absent = ref;
            return null;
        }
        cache.put(ref, onode);
        weigh(ref, onode);
        return onode;
    }

    ObjectStore.CacheStats cacheUse() {
        return new ObjectStore.CacheStats(
                cache.size(), cache.counters().hits(), cache.counters().misses());
    }

    void forgetCached() {
        cache.clear();
    }

    /** Returns the onode that an object of a removed collection has left under this key, or null if there is none. */
    @Nullable
    Onode leftover(OnodeKey ref) {
        Onode onode = removed.isEmpty() ? null : stored(ref);
        return onode != null && removed.contain(ref, onode.number) ? onode : null;
    }

    private @Nullable Onode stored(OnodeKey ref) {
        if (pending.has(ref)) {
            return pending.object(ref);
        }
        try {
            Bytes stored = reads.findRecord(ref.key(), ref.object);
            return stored == null ? null : decode(stored, ref.object);
        } catch (StoreException e) {
            Long number = own.get(ref);
            if (number == null || e.kind() != StoreException.Kind.DAMAGED) {
                throw e;
            }
            Onode onode = new Onode(number);
            onode.hasOmap = true;
            return onode;
        }
    }

    /**
     * Stores the number of an internal object (meta or pgmeta) in {@code batch} if it has changed. Does nothing for
     * clients' objects.
     */
    void noteOwn(OnodeKey ref, @Nullable Onode onode, KeyValueBatch batch) {
        if (!isInternal(ref.object)) {
            return;
        }
        Long number = onode != null && onode.isOmapOnly() ? onode.number : null;
        Long before = number == null ? own.remove(ref) : own.put(ref, number);
        if (number != null && !number.equals(before)) {
            putNumber(ownKey(ref), number, batch);
        } else if (number == null && before != null) {
            batch.delete(ColumnFamily.COLLECTIONS, ownKey(ref));
        }
    }

    /** Returns whether an object is internal to the OSD: a pgmeta object, or one of the meta collection. */
    static boolean isInternal(ObjectId object) {
        return object.pool() == -1 || isPgMeta(object);
    }

    /**
     * Returns whether an object is a pgmeta object, which has neither a name nor a locator key.
     *
     * <p>Temporary and rollback objects have no name either, but do have a key. They must be stored like client
     * objects, because a rename between the two kinds leaves the omap where it is.
     */
    static boolean isPgMeta(ObjectId object) {
        return object.name().isEmpty() && object.key().isEmpty();
    }

    private static byte[] ownKey(OnodeKey ref) {
        byte[] key = ref.key();
        return ByteBuffer.allocate(1 + key.length).put((byte) OWN).put(key).array();
    }

    static Onode decode(Bytes stored, ObjectId object) {
        try {
            return Onode.decode(stored);
        } catch (MalformedInput e) {
            throw StoreException.damaged("the record of " + object + " is damaged: " + e.getMessage(), e);
        }
    }

    void remember(OnodeKey ref, @Nullable Onode onode) {
        absent = null;
        if (onode == null) {
            cache.remove(ref);
        } else {
            // Most new objects are not used again soon, and their records would only burden the garbage collector.
            if (cache.replace(ref, onode) != null) {
                weigh(ref, onode);
            }
        }
    }

    private void weigh(OnodeKey ref, Onode onode) {
        long weight = onode.weight() + ref.object.nameBytes();
        if (weight > SMALL_RECORD_BYTES) {
            large.add(ref, weight, old -> {
                cache.remove(old);
                return true;
            });
        }
    }

    private static byte[] removedKey(CollectionHashRange range) {
        return key(REMOVED, range.collection()).u8(range.bits()).toBytes().toArray();
    }

    private static Encoder key(char prefix, CollectionId id) {
        Encoder out = new Encoder().u8(prefix).bool(id.pg() != null);
        return id.pg() == null ? out : out.put(ShardPgId.CODEC, id.pg());
    }

    private static CollectionId collection(byte[] key) {
        Decoder in = new Decoder(Bytes.wrap(key, 1, key.length - 1));
        return in.bool() ? CollectionId.of(in.get(ShardPgId.CODEC)) : CollectionId.META;
    }
}
