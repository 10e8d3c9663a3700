package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/** The time for which a client may cache a directory entry. Ceph: LeaseStat. */
public record LeaseStat(int mask, int durationMs, int seq) {
    public static final LeaseStat NONE = new LeaseStat(0, 0, 0);

    /** The value of {@code mask} for a valid dentry lease. */
    public static final int VALID = 3;

    static final Codec<LeaseStat> CODEC = Codec.struct(
            2,
            1,
            (l, out) -> out.u16(l.mask).u32(l.durationMs).u32(l.seq).bytes(Bytes.EMPTY),
            in -> new LeaseStat(in.u16(), in.i32(), in.i32()));
}
