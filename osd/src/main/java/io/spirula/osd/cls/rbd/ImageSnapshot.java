package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.rbd.SnapshotNamespace;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot of an image.
 *
 * @param protection whether the snapshot may be removed: one of the constants here
 * @param parent the parent at the time of the snapshot, as releases before Ceph 14 stored it
 * @param children the number of clones that are listed with the snapshot
 * @param parentOverlap how many bytes come from the image's parent, or null if the snapshot has no parent. Ceph:
 *     cls_rbd_snap.
 */
record ImageSnapshot(
        long id,
        Bytes name,
        long imageSize,
        int protection,
        ParentSpecAndOverlap parent,
        long flags,
        SnapshotNamespace namespace,
        Instant created,
        int children,
        @Nullable Long parentOverlap) {
    static final int UNPROTECTED = 0;
    /** The number of protection states: unprotected, unprotecting and protected. */
    static final int PROTECTIONS = 3;

    static final String PREFIX = "snapshot_";

    static final Codec<ImageSnapshot> CODEC = Codec.of(ImageSnapshot::encode, ImageSnapshot::decode);

    /**
     * The encoding version from which a snapshot stores only the parent overlap instead of the whole parent. Older
     * decoders cannot read it.
     */
    private static final int VERSION = 8;

    static Bytes key(long id) {
        return Bytes.of(PREFIX + hex(id));
    }

    static String hex(long id) {
        return String.format("%016x", id);
    }

    static @Nullable ImageSnapshot find(ClassMethodContext object, long id) {
        return OmapAccess.find(object, key(id), CODEC);
    }

    static ImageSnapshot get(ClassMethodContext object, long id) {
        return OmapAccess.get(object, key(id), CODEC);
    }

    /**
     * Returns all snapshots, the oldest first. Do not collect them: a decoded one can take 17 times its stored size.
     */
    static Stream<ImageSnapshot> all(ClassMethodContext object) {
        return OmapAccess.values(object, PREFIX, CODEC);
    }

    /**
     * Stores the snapshot in the image header. A snapshot in the legacy format names its own parent image. That parent
     * is moved to the header, where all snapshots share it, and the snapshot keeps only its overlap.
     */
    void store(ClassMethodContext object) {
        ImageSnapshot stored = this;
        if (parent.image().exists()) {
            if (!ParentSpecAndOverlap.of(object).image().exists()) {
                parent.withOverlap(null).store(object);
            }
            stored = withParentOverlap(parent.overlap());
        }
        OmapAccess.put(object, key(id), CODEC, stored);
    }

    boolean hasParent() {
        return parent.image().pool() != -1 || parentOverlap != null;
    }

    ImageSnapshot withProtection(int changed) {
        return new ImageSnapshot(
                id, name, imageSize, changed, parent, flags, namespace, created, children, parentOverlap);
    }

    ImageSnapshot withFlags(long changed) {
        return new ImageSnapshot(
                id, name, imageSize, protection, parent, changed, namespace, created, children, parentOverlap);
    }

    ImageSnapshot withName(SnapshotNamespace newNamespace, Bytes newName) {
        return new ImageSnapshot(
                id, newName, imageSize, protection, parent, flags, newNamespace, created, children, parentOverlap);
    }

    ImageSnapshot withChildren(int changed) {
        return new ImageSnapshot(
                id, name, imageSize, protection, parent, flags, namespace, created, changed, parentOverlap);
    }

    /**
     * Returns a copy that stores only a parent overlap, and no legacy parent of its own. A null overlap means that the
     * snapshot has no parent.
     */
    ImageSnapshot withParentOverlap(@Nullable Long overlap) {
        return new ImageSnapshot(
                id,
                name,
                imageSize,
                protection,
                ParentSpecAndOverlap.NONE,
                flags,
                namespace,
                created,
                children,
                overlap);
    }

    /** Writes the snapshot's description for clients. Ceph: cls::rbd::SnapshotInfo. */
    void describe(Encoder out) {
        out.put(
                SnapshotDescription.CODEC,
                new SnapshotDescription(
                        id, namespace.toBytes(), name, imageSize, created, Integer.toUnsignedLong(children)));
    }

    private void encode(Encoder out) {
        out.struct(VERSION, VERSION, o -> {
            o.u64(id).bytes(name).u64(imageSize).u8(protection).u64(flags);
            namespace.encode(o);
            o.time(created).u32(children);
            ParentSpecAndOverlap.encodeOverlap(parentOverlap, o);
        });
    }

    private static ImageSnapshot decode(Decoder in) {
        Bytes struct = in.structBytes();
        boolean old = struct.get(1) < VERSION; // the oldest version that can decode this
        return new Decoder(struct).struct(VERSION, (body, version) -> {
            long id = body.u64();
            Bytes name = body.name();
            long imageSize = body.u64();
            if (old) {
                body.u64(); // features, which nothing uses
            }
            ParentSpecAndOverlap parent =
                    old && version >= 2 ? body.get(ParentSpecAndOverlap.CODEC) : ParentSpecAndOverlap.NONE;
            return new ImageSnapshot(
                    id,
                    name,
                    imageSize,
                    version >= 3 ? body.u8() : UNPROTECTED,
                    parent,
                    version >= 4 ? body.u64() : 0,
                    version >= 5 ? SnapshotNamespace.decode(body) : new SnapshotNamespace.User(),
                    version >= 6 ? body.time() : Instant.EPOCH,
                    version >= 7 ? body.i32() : 0,
                    version >= 8 ? ParentSpecAndOverlap.decodeOverlap(body) : null);
        });
    }
}
