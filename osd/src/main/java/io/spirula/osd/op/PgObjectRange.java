package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;

/**
 * The range of object ids (hobject_t) that belong to a PG: from {@code begin} (inclusive) to {@code end} (exclusive).
 * Ceph: pg_t::get_hobj_start, get_hobj_end.
 */
public record PgObjectRange(ObjectId begin, ObjectId end) {
    /**
     * Returns the range of object ids that belong to a PG.
     *
     * @param pgNum the pool's pg_num
     */
    public static PgObjectRange of(PgId pg, int pgNum) {
        int bits = PgSplitMerge.bits(pg.seed(), pgNum);
        long reversed = Integer.reverse(pg.seed()) & 0xffffffffL;
        long after = (reversed | (bits == 32 ? 0 : 0xffffffffL >>> bits)) + 1;
        ObjectId end = after > 0xffffffffL ? ObjectId.MAX : at(pg, ObjectId.HEAD, Integer.reverse((int) after));
        return new PgObjectRange(at(pg, 0, pg.seed()), end);
    }

    private static ObjectId at(PgId pg, long snap, int hash) {
        return new ObjectId(pg.pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, snap, hash, false);
    }
}
