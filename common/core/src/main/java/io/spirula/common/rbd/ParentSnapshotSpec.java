package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * The snapshot from which an image was cloned. Ceph: cls::rbd::ParentImageSpec.
 *
 * @param namespace the namespace of the image within its pool
 */
public record ParentSnapshotSpec(long pool, Bytes namespace, Bytes image, long snapshot) {
    /** The value for an image that has no parent. */
    public static final ParentSnapshotSpec NONE =
            new ParentSnapshotSpec(-1, Bytes.EMPTY, Bytes.EMPTY, SnapshotDescription.HEAD);

    public static final Codec<ParentSnapshotSpec> CODEC = Codec.struct(
            1,
            1,
            (p, out) -> out.u64(p.pool).bytes(p.namespace).bytes(p.image).u64(p.snapshot),
            in -> new ParentSnapshotSpec(in.u64(), in.name(), in.name(), in.u64()));

    public boolean exists() {
        return pool >= 0 && !image.isEmpty() && snapshot != SnapshotDescription.HEAD;
    }
}
