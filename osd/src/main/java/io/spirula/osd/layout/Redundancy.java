package io.spirula.osd.layout;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgShard;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The relation between the data that the members of a placement group store of an object. Peering, recovery and scrub
 * use this interface instead of assuming that any member has the whole object. Ceph: IsPGRecoverablePredicate,
 * be_get_ondisk_size.
 */
public interface Redundancy {
    /** Every member has a copy. */
    Redundancy REPLICATED = new Redundancy() {
        @Override
        public boolean isRecoverable(Collection<PgShard> having) {
            return !having.isEmpty();
        }

        @Override
        public long storedBytes(PgShard member, long objectBytes) {
            return objectBytes;
        }

        @Override
        public boolean areCopies() {
            return true;
        }
    };

    /** Returns whether an object can be read, and restored on other members, from the members that have it. */
    boolean isRecoverable(Collection<PgShard> having);

    /** Returns how many bytes a member stores of an object of that size. */
    long storedBytes(PgShard member, long objectBytes);

    /** Returns whether all members store the same bytes, so that their digests can be compared. */
    boolean areCopies();

    /**
     * Returns an object that computes from a member's data, in a deep scrub, what {@link #belongTogether} needs besides
     * its digest. Returns null if nothing else is needed.
     */
    default @Nullable CodingShares codingShares(PgShard member) {
        return null;
    }

    /**
     * Returns whether the members' data of an object belongs together. Copies are compared by their digests instead.
     *
     * @param digests the CRC32C from seed -1 of each member's data
     * @param shares the results of {@link #codingShares}
     */
    default boolean belongTogether(Map<PgShard, Integer> digests, Map<PgShard, Bytes> shares, long objectBytes) {
        return true;
    }

    /** Returns how many bytes of a member's data a scrub should read at once, if it wants to read about that many. */
    default long stride(long bytes) {
        return bytes;
    }
}
