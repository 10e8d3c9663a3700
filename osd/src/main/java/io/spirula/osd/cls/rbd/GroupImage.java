package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;

/** The identity of an image that belongs to a group. Ceph: cls::rbd::GroupImageSpec. */
record GroupImage(Bytes id, long pool) {
    static final Codec<GroupImage> CODEC = Codec.struct(
            1, 1, (image, out) -> out.bytes(image.id).u64(image.pool), in -> new GroupImage(in.name(), in.u64()));

    static final String PREFIX = "image_";

    private static final int POOL_DIGITS = 16;

    /**
     * Returns the image's omap key in the group header, without the prefix. It is empty if the pool is -1 (no image).
     */
    Bytes name() {
        return pool == -1 ? Bytes.EMPTY : OmapAccess.key(String.format("%016x_", pool), id);
    }

    /**
     * Parses an omap key of a group header, without its prefix.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with EIO if it is not an image's key
     */
    static GroupImage ofName(Bytes name) {
        String text = name.utf8();
        ClassMethodHelpers.require(text.matches("[0-9a-f]{16}_.*"), Errno.EIO);
        long pool = Long.parseUnsignedLong(text.substring(0, POOL_DIGITS), 16);
        return new GroupImage(name.slice(POOL_DIGITS + 1, name.size() - POOL_DIGITS - 1), pool);
    }
}
