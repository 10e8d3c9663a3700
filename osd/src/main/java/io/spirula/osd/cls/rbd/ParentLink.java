package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.cls.ClassContext;
import io.spirula.osd.cls.OmapAccess;
import org.jspecify.annotations.Nullable;

/**
 * An rbd clone's reference to its parent snapshot, with the parent overlap.
 *
 * @param overlap how many of the image's first bytes come from the parent as long as they are not written; null if only
 *     snapshots of the clone use the parent. Ceph: cls_rbd_parent.
 */
record ParentLink(ParentImage image, @Nullable Long overlap) {
    static final ParentLink NONE = new ParentLink(ParentImage.NONE, null);

    static final Codec<ParentLink> CODEC = Codec.struct(2, 2, ParentLink::encode, ParentLink::decode);

    static final String KEY = "parent";

    static @Nullable ParentLink find(ClassContext object) {
        return OmapAccess.find(object, KEY, CODEC);
    }

    /** Returns the parent stored in an image's header, or {@link #NONE}. */
    static ParentLink of(ClassContext object) {
        return OmapAccess.getOr(object, KEY, CODEC, NONE);
    }

    void store(ClassContext object) {
        OmapAccess.put(object, KEY, CODEC, this);
    }

    ParentLink withOverlap(@Nullable Long changed) {
        return new ParentLink(image, changed);
    }

    long overlapOrZero() {
        return overlap == null ? 0 : overlap;
    }

    private void encode(Encoder out) {

        out.u64(image.pool()).bytes(image.namespace()).bytes(image.image()).u64(image.snapshot());
        encodeOverlap(overlap, out);
    }

    private static ParentLink decode(Decoder in, int version) {
        boolean old = version < 2; // from before Ceph 14
        ParentImage image = new ParentImage(in.u64(), old ? Bytes.EMPTY : in.name(), in.name(), in.u64());
        return new ParentLink(image, old ? Long.valueOf(in.u64()) : decodeOverlap(in));
    }

    static void encodeOverlap(@Nullable Long overlap, Encoder out) {
        out.bool(overlap != null);
        if (overlap != null) {
            out.u64(overlap);
        }
    }

    static @Nullable Long decodeOverlap(Decoder in) {
        return in.bool() ? in.u64() : null;
    }
}
