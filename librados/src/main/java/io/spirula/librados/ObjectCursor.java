package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;

/**
 * A position in a pool's listing. Objects are listed in hash order, not in name order. Ceph: rados_object_list_cursor.
 */
public final class ObjectCursor {
    /** The position before all objects. Ceph: rados_object_list_begin. */
    public static final ObjectCursor START = new ObjectCursor(ObjectId.MIN);

    /** The position after all objects. Ceph: rados_object_list_end. */
    public static final ObjectCursor END = new ObjectCursor(ObjectId.MAX);

    private static final long HASHES = 1L << 32;

    final ObjectId position;

    ObjectCursor(ObjectId position) {
        this.position = position;
    }

    /**
     * Returns the position at which one of several equal slices of a listing begins, and the previous one ends. Ceph:
     * rados_object_list_slice.
     *
     * @param slice the number of the slice, from 0 to {@code slices}
     * @param slices the number of all slices
     * @return {@link #START} for slice 0, and {@link #END} for the slice after the last one
     * @throws IllegalArgumentException if a number is out of range
     */
    public static ObjectCursor slice(int slice, int slices) {
        if (slices <= 0 || slice < 0 || slice > slices) {
            throw new IllegalArgumentException("there is no slice " + slice + " of " + slices);
        }
        int hash = Integer.reverse((int) (HASHES * slice / slices));
        return slice == 0 ? START : slice == slices ? END : new ObjectCursor(first(ObjectId.MIN.pool(), hash));
    }

    private static ObjectId first(long pool, int hash) {
        return ObjectId.head(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, hash);
    }

    /** Returns the position that an OSD expects. The start of a slice names no pool before. */
    ObjectId positionIn(long pool) {
        return position.pool() == ObjectId.MIN.pool() && position.hash() != 0 ? first(pool, position.hash()) : position;
    }

    /** Returns the place of this position's hash in the order of listings. */
    long rank() {
        return isEnd() ? HASHES : rank(position.hash());
    }

    static long rank(int hash) {
        return Integer.toUnsignedLong(Integer.reverse(hash));
    }

    /** {@return whether the listing ends here} Ceph: rados_object_list_is_end. */
    public boolean isEnd() {
        return position.max();
    }
}
