package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.time.Instant;

/**
 * The entry of an image in the rbd trash. Ceph: cls::rbd::TrashImageSpec.
 *
 * @param source the reason why the image is there
 * @param keptUntil the time before which the image may not be removed (the end of the deferment)
 */
public record TrashEntry(int source, Bytes name, Instant deleted, Instant keptUntil, int state) {
    public static final String OBJECT = "rbd_trash";

    public static final int SOURCE_USER = 0;

    /**
     * The trash source of an image that is in the trash only while it is being removed. Ceph:
     * TRASH_IMAGE_SOURCE_REMOVING.
     */
    public static final int SOURCE_REMOVING = 3;
    /**
     * The trash source of an image that was removed while it had clones, and is deleted with the last clone. Ceph:
     * TRASH_IMAGE_SOURCE_USER_PARENT.
     */
    public static final int SOURCE_PARENT = 4;

    public static final int NORMAL = 0;
    public static final int MOVING = 1;
    public static final int REMOVING = 2;
    public static final int RESTORING = 3;

    public static final Codec<TrashEntry> CODEC = Codec.struct(
            2,
            1,
            (t, out) -> out.u8(t.source)
                    .bytes(t.name)
                    .time(t.deleted)
                    .time(t.keptUntil)
                    .u8(t.state),
            (in, version) -> new TrashEntry(in.u8(), in.name(), in.time(), in.time(), version >= 2 ? in.u8() : NORMAL));

    /** Returns false if mirroring or a migration has put the image into the trash, and may still need it. */
    public boolean isOfUser() {
        return source == SOURCE_USER || source == SOURCE_REMOVING || source == SOURCE_PARENT;
    }
}
