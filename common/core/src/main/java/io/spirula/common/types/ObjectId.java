package io.spirula.common.types;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/**
 * The identity of an object in the cluster: pool, namespace, name, locator key (empty if it equals the name), snapshot
 * and placement hash. As in Ceph, objects are ordered by the bit-reversed hash, so that a placement group is a
 * contiguous range even after splits. Ceph: hobject_t (common/hobject.h).
 */
public record ObjectId(long pool, Bytes namespace, Bytes key, Bytes name, long snap, int hash, boolean max)
        implements Comparable<ObjectId> {
    /** The snapshot id of an object's head, which has the current data. */
    public static final long HEAD = -2;

    public static final long SNAPDIR = -1;
    /** The smallest object id in Ceph's order. */
    public static final ObjectId MIN = new ObjectId(Long.MIN_VALUE, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0, 0, false);
    /** An object id that is greater than any object's. */
    public static final ObjectId MAX = new ObjectId(Long.MIN_VALUE, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0, 0, true);

    public static final Codec<ObjectId> CODEC = Codec.struct(4, 3, ObjectId::encode, ObjectId::decode);

    public ObjectId {
        key = key.equals(name) ? Bytes.EMPTY : key; // Otherwise one stored object would have two ids.
    }

    /**
     * Returns the id of the pool for a pool's temporary objects, such as partly recovered ones. Source:
     * hobject_t::get_temp_pool.
     */
    public static long temporaryPool(long pool) {
        return -2 - pool;
    }

    public static ObjectId head(long pool, Bytes namespace, Bytes key, Bytes name, int hash) {
        return new ObjectId(pool, namespace, key, name, HEAD, hash, false);
    }

    /** Returns the id of the object's clone for a snapshot, or with {@link #HEAD} the id of its head. */
    public ObjectId withSnap(long id) {
        return snap == id ? this : new ObjectId(pool, namespace, key, name, id, hash, max);
    }

    /** Returns the total length in bytes of the namespace, the locator key and the name. */
    public int nameBytes() {
        return namespace.size() + key.size() + name.size();
    }

    public Bytes effectiveKey() {
        return key.isEmpty() ? name : key;
    }

    private void encode(Encoder out) {
        out.bytes(key)
                .bytes(name)
                .u64(snap)
                .u32(hash)
                .bool(max)
                .bytes(namespace)
                .u64(pool);
    }

    private static ObjectId decode(Decoder in) {
        Bytes key = in.name();
        Bytes name = in.name();
        long snap = in.u64();
        int hash = in.i32();
        boolean max = in.bool();
        Bytes namespace = in.name();
        long pool = in.u64();
        // Releases before infernalis encoded the smallest object with pool -1. Source: hobject_t::decode.
        if (pool == -1 && snap == 0 && hash == 0 && !max && name.isEmpty()) {
            pool = Long.MIN_VALUE;
        }
        return new ObjectId(pool, namespace, key, name, snap, hash, max);
    }

    // Written out for speed. Every request looks its object up in many maps, and the methods that Java generates for
    // records are slow until they are compiled.

    @Override
    public int compareTo(ObjectId other) {
        int c = Boolean.compare(max, other.max);
        c = c != 0 ? c : Long.compare(pool, other.pool);
        c = c != 0 ? c : Integer.compareUnsigned(Integer.reverse(hash), Integer.reverse(other.hash));
        c = c != 0 ? c : namespace.compareTo(other.namespace);
        c = c != 0 ? c : effectiveKey().compareTo(other.effectiveKey());
        c = c != 0 ? c : name.compareTo(other.name);
        return c != 0 ? c : Long.compareUnsigned(snap, other.snap);
    }

    @Override
    public boolean equals(Object o) {
        return o == this
                || o instanceof ObjectId other
                        && hash == other.hash
                        && pool == other.pool
                        && snap == other.snap
                        && max == other.max
                        && name.equals(other.name)
                        && key.equals(other.key)
                        && namespace.equals(other.namespace);
    }

    /**
     * Returns a hash code that is based on the placement hash. Objects with the same locator key therefore collide, but
     * a {@code HashMap} still finds them quickly, because ids are comparable.
     */
    @Override
    public int hashCode() {
        return 31 * (31 * hash + Long.hashCode(pool)) + Long.hashCode(snap);
    }

    /** Returns the id in Ceph's notation: {@code pool:reversed-hash:namespace:key:name:snap}. */
    @Override
    public String toString() {
        if (max) {
            return "MAX";
        }
        if (equals(MIN)) {
            return "MIN";
        }
        String s = snap == HEAD ? "head" : snap == SNAPDIR ? "snapdir" : Long.toHexString(snap);
        return pool + ":" + String.format("%08x", Integer.reverse(hash)) + ":" + namespace + ":" + key + ":" + name
                + ":" + s;
    }
}
