package io.spirula.rbd.internal;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The entry of an image in the rbd trash. Ceph: cls::rbd::TrashImageSpec.
 *
 * @param source the reason why the image is there
 * @param keptUntil the time before which the image may not be removed (the end of the deferment)
 */
public record TrashEntry(int source, String name, Instant deleted, Instant keptUntil, int state) {
    static final String OBJECT = "rbd_trash";

    static final int SOURCE_USER = 0;

    /**
     * The trash source of an image that is in the trash only while it is being removed. Ceph:
     * TRASH_IMAGE_SOURCE_REMOVING.
     */
    public static final int SOURCE_REMOVING = 3;
    /**
     * The trash source of an image that was removed while it had clones, and is deleted with the last clone. Ceph:
     * TRASH_IMAGE_SOURCE_USER_PARENT.
     */
    static final int SOURCE_PARENT = 4;

    static final int NORMAL = 0;
    static final int MOVING = 1;
    static final int REMOVING = 2;
    static final int RESTORING = 3;

    public static @Nullable TrashEntry of(ImageHeader image) {
        Decoder entry = image.pool().find(OBJECT, "trash_get", in -> in.string(image.id()));
        return entry == null ? null : entry.struct(2, TrashEntry::decode);
    }

    static TrashEntry decode(Decoder in, int version) {
        return new TrashEntry(in.u8(), in.string(), in.time(), in.time(), version >= 2 ? in.u8() : NORMAL);
    }

    void encode(Encoder out) {
        out.struct(
                2,
                1,
                o -> o.u8(source).string(name).time(deleted).time(keptUntil).u8(state));
    }

    /** Returns false if mirroring or a migration has put the image into the trash, and may still need it. */
    public boolean isOfUser() {
        return source == SOURCE_USER || source == SOURCE_REMOVING || source == SOURCE_PARENT;
    }
}
