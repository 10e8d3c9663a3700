package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.util.List;

/** An object's clones, followed by its head if that exists. Ceph: obj_list_snap_response_t. */
public record ListSnapsResponse(List<Clone> clones, long sequence) {
    /**
     * A clone: its snapshots, and the byte ranges (start, length) that it shares with the next newer clone. Ceph:
     * clone_info.
     */
    public record Clone(long id, List<Long> snaps, List<Extent> overlap, long size) {
        public Clone {
            snaps = List.copyOf(snaps);
            overlap = List.copyOf(overlap);
        }

        private static final Codec<Clone> CODEC = Codec.struct(
                1,
                1,
                (c, out) -> out.u64(c.id)
                        .list(c.snaps, (s, l) -> l.u64(s))
                        .list(c.overlap, (e, l) -> l.u64(e.offset).u64(e.length))
                        .u64(c.size),
                in -> new Clone(in.u64(), in.list(Decoder::u64), in.list(d -> new Extent(d.u64(), d.u64())), in.u64()));
    }

    /** A range of bytes in an object. */
    public record Extent(long offset, long length) {}

    public static final Codec<ListSnapsResponse> CODEC = Codec.struct(
            2,
            1,
            (r, out) -> out.list(r.clones, Clone.CODEC::encode).u64(r.sequence),
            (in, version) -> new ListSnapsResponse(in.list(Clone.CODEC::decode), version >= 2 ? in.u64() : 0));

    public ListSnapsResponse {
        clones = List.copyOf(clones);
    }
}
