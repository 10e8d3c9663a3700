package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.util.List;

/** A snapshot of all images of a group. Ceph: cls::rbd::GroupSnapshot. */
record GroupSnapshot(Bytes id, Bytes name, int state, List<ImageSnapshotSpec> parts) {
    /** The state of a group's snapshot while the images' snapshots are made. */
    static final int INCOMPLETE = 0;

    static final Codec<GroupSnapshot> CODEC = Codec.struct(
            1,
            1,
            (s, out) -> out.bytes(s.id).bytes(s.name).u8(s.state).list(s.parts, ImageSnapshotSpec.CODEC::encode),
            in -> new GroupSnapshot(in.name(), in.name(), in.u8(), in.list(ImageSnapshotSpec.CODEC::decode)));

    /** The snapshot of one image. Ceph: cls::rbd::ImageSnapshotSpec. */
    record ImageSnapshotSpec(long pool, Bytes image, long snapshot) {
        static final Codec<ImageSnapshotSpec> CODEC = Codec.struct(
                1,
                1,
                (p, out) -> out.u64(p.pool).bytes(p.image).u64(p.snapshot),
                in -> new ImageSnapshotSpec(in.u64(), in.name(), in.u64()));
    }
}
