package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.time.Instant;

/**
 * An image in the trash.
 *
 * @param source the reason why the image is there, such as a user's request or mirroring
 * @param deleted when the image was moved to the trash
 * @param kept the time before which the image should not be removed
 * @param state whether the image is being removed or restored. Ceph: cls::rbd::TrashImageSpec.
 */
record TrashedImage(int source, Bytes name, Instant deleted, Instant kept, int state) {
    static final Codec<TrashedImage> CODEC = Codec.struct(
            2,
            1,
            (t, out) ->
                    out.u8(t.source).bytes(t.name).time(t.deleted).time(t.kept).u8(t.state),
            (in, version) -> new TrashedImage(in.u8(), in.name(), in.time(), in.time(), version >= 2 ? in.u8() : 0));
}
