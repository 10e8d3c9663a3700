package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.ArrayList;
import java.util.List;

/**
 * The range of objects that belong to a collection: the objects of its pool whose hash ends in the placement group's
 * seed. Objects sort by their bit-reversed hash, so they are contiguous in the order of objects. The pool's temporary
 * objects form a second contiguous part.
 *
 * @param bits the number of low bits of the hash that must equal the seed
 */
public record CollectionHashRange(CollectionId collection, int bits) {
    /** The objects from {@code first} (inclusive) to {@code end} (exclusive) in the order of objects. */
    public record ObjectIdSpan(ObjectId first, ObjectId end) {}

    /** The pool id of the objects in the meta collection. Ceph: POOL_META. */
    private static final long META_POOL = -1;

    /**
     * Validates the number of hash bits.
     *
     * @throws IllegalStateException if {@code bits} is not between 0 and 32, or too small for the PG's seed
     */
    public CollectionHashRange {
        if (bits < 0 || bits > 32 || (seed(collection) & ~mask(bits)) != 0) {
            throw new IllegalStateException("collection " + collection + " cannot have " + bits + " bits");
        }
    }

    private static int mask(int bits) {
        return bits == 32 ? -1 : (1 << bits) - 1;
    }

    private static int seed(CollectionId collection) {
        ShardPgId pg = collection.pg();
        return pg == null ? 0 : pg.pg().seed();
    }

    public int seed() {
        return seed(collection);
    }

    /** Returns the shard (Ceph: shard_id_t), which is NO_SHARD unless the pool is erasure-coded. */
    public int shard() {
        ShardPgId pg = collection.pg();
        return pg == null ? ShardPgId.NO_SHARD : pg.shard();
    }

    private long pool() {
        ShardPgId pg = collection.pg();
        return pg == null ? META_POOL : pg.pg().pool();
    }

    public boolean contains(ObjectId object) {
        long pool = pool();
        return (object.pool() == pool || object.pool() == ObjectId.temporaryPool(pool) && pool >= 0)
                && (object.hash() & mask(bits)) == seed()
                && !object.max();
    }

    /** Returns whether an object could belong to both ranges. */
    public boolean overlaps(CollectionHashRange other) {
        return shard() == other.shard()
                && pool() == other.pool()
                && (seed() & mask(other.bits)) == (other.seed() & mask(bits));
    }

    /** Returns whether every object of {@code other} would also belong to this range. */
    public boolean includes(CollectionHashRange other) {
        return bits <= other.bits && overlaps(other);
    }

    /** Returns the same collection's range with another number of bits. */
    public CollectionHashRange withBits(int newBits) {
        return new CollectionHashRange(collection, newBits);
    }

    /**
     * Returns the hash ranges that this collection gives up when its number of hash bits grows to {@code newBits}, as
     * in a PG split. Each range is labeled with the child PG that would own it.
     */
    public List<CollectionHashRange> without(int newBits) {
        ShardPgId pg = collection.pg();
        List<CollectionHashRange> rest = new ArrayList<>();
        for (int bit = bits; pg != null && bit < newBits; bit++) {
            PgId sibling = new PgId(pg.pg().pool(), pg.pg().seed() & mask(bit + 1) ^ 1 << bit);
            rest.add(new CollectionHashRange(CollectionId.of(new ShardPgId(sibling, pg.shard())), bit + 1));
        }
        return rest;
    }

    /**
     * Returns the collection's contiguous spans in object order: that of its temporary objects, if it is a PG's, and
     * that of its regular objects.
     */
    public List<ObjectIdSpan> spans() {
        long pool = pool();
        return pool == META_POOL ? List.of(span(pool)) : List.of(span(ObjectId.temporaryPool(pool)), span(pool));
    }

    /** Returns the contiguous parts of the range from {@code from} (inclusive) to {@code to} (exclusive). */
    public List<ObjectIdSpan> spans(ObjectId from, ObjectId to) {
        return spans().stream()
                .map(span -> new ObjectIdSpan(
                        span.first.compareTo(from) >= 0 ? span.first : from,
                        span.end.compareTo(to) <= 0 ? span.end : to))
                .filter(part -> part.first.compareTo(part.end) < 0)
                .toList();
    }

    private ObjectIdSpan span(long pool) {
        long first = Integer.toUnsignedLong(Integer.reverse(seed()));
        long end = first + (1L << 32 - bits);
        return new ObjectIdSpan(start(pool, first), end >> 32 == 0 ? start(pool, end) : start(pool + 1, 0));
    }

    private static ObjectId start(long pool, long reversedHash) {
        int hash = Integer.reverse((int) reversedHash);
        return new ObjectId(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0, hash, false);
    }
}
