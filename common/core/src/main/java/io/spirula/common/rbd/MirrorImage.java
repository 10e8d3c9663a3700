package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * The mirroring settings and state of an rbd image.
 *
 * @param globalId the id that the image has in all clusters
 * @param mode journal-based or snapshot-based mirroring. Ceph: cls::rbd::MirrorImage.
 */
public record MirrorImage(Bytes globalId, int state, int mode) {
    public static final int DISABLING = 0;
    public static final int ENABLED = 1;

    /** The mode of snapshot-based mirroring. */
    public static final int BY_SNAPSHOTS = 1;

    public static final Codec<MirrorImage> CODEC = Codec.struct(
            2,
            1,
            (image, out) -> out.bytes(image.globalId).u8(image.state).u8(image.mode),
            (in, version) -> new MirrorImage(in.name(), in.u8(), version >= 2 ? in.u8() : 0));
}
