package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Codec;

/** A fragment of a directory and the rank that serves it. Ceph: DirStat. */
public record DirStat(int frag, int rank) {
    /** The dirfrag of an unfragmented directory whose authority is rank 0. */
    public static final DirStat WHOLE = new DirStat(0, 0);

    static final Codec<DirStat> CODEC = Codec.struct(
            1, 1, (dir, out) -> out.u32(dir.frag).u32(dir.rank).u32(0), in -> new DirStat(in.i32(), in.i32()));
}
