package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import org.jspecify.annotations.Nullable;

/**
 * An rbd clone's reference to its parent snapshot, with the parent overlap.
 *
 * @param overlap how many of the image's first bytes come from the parent as long as they are not written; null if only
 *     snapshots of the clone use the parent. Ceph: cls_rbd_parent.
 */
record ParentSpecAndOverlap(
        ParentSnapshotSpec image, @Nullable Long overlap) {
    static final ParentSpecAndOverlap NONE = new ParentSpecAndOverlap(ParentSnapshotSpec.NONE, null);

    static final Codec<ParentSpecAndOverlap> CODEC =
            Codec.struct(2, 2, ParentSpecAndOverlap::encode, ParentSpecAndOverlap::decode);

    static final String KEY = "parent";

    static @Nullable ParentSpecAndOverlap find(ClassMethodContext object) {
        return OmapAccess.find(object, KEY, CODEC);
    }

    /** Returns the parent stored in an image's header, or {@link #NONE}. */
    static ParentSpecAndOverlap of(ClassMethodContext object) {
        return OmapAccess.getOr(object, KEY, CODEC, NONE);
    }

    void store(ClassMethodContext object) {
        OmapAccess.put(object, KEY, CODEC, this);
    }

    ParentSpecAndOverlap withOverlap(@Nullable Long changed) {
        return new ParentSpecAndOverlap(image, changed);
    }

    long overlapOrZero() {
        return overlap == null ? 0 : overlap;
    }

    private void encode(Encoder out) {

        out.u64(image.pool()).bytes(image.namespace()).bytes(image.image()).u64(image.snapshot());
        encodeOverlap(overlap, out);
    }

    private static ParentSpecAndOverlap decode(Decoder in, int version) {
        boolean old = version < 2; // from before Ceph 14
        ParentSnapshotSpec image = new ParentSnapshotSpec(in.u64(), old ? Bytes.EMPTY : in.name(), in.name(), in.u64());
        return new ParentSpecAndOverlap(image, old ? Long.valueOf(in.u64()) : decodeOverlap(in));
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
