package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.time.Instant;

/**
 * A snapshot of an rbd image, as the OSD describes it to clients. Ceph: cls::rbd::SnapshotInfo.
 *
 * @param namespace the encoded {@link SnapshotNamespace}, which takes much less memory than the decoded one
 * @param children the number of its clone v2 children
 */
public record SnapshotDescription(
        long id, Bytes namespace, Bytes name, long sizeBytes, Instant created, long children) {
    /** The snapshot id of an image's head. Ceph: CEPH_NOSNAP. */
    public static final long HEAD = -2;

    public static final Codec<SnapshotDescription> CODEC = Codec.struct(
            1,
            1,
            (s, out) -> out.u64(s.id)
                    .raw(s.namespace)
                    .bytes(s.name)
                    .u64(s.sizeBytes)
                    .time(s.created)
                    .u32(s.children),
            in -> new SnapshotDescription(in.u64(), in.structBytes(), in.name(), in.u64(), in.time(), in.u32()));

    /**
     * Returns whether the snapshot is no longer needed: a user has deleted it while it had clones, and now its last
     * clone is gone, too.
     */
    public boolean isLeftOver() {
        return children == 0 && type() == SnapshotNamespace.TRASH;
    }

    public boolean isOfUser() {
        return type() == SnapshotNamespace.USER;
    }

    /** Returns the type of the snapshot namespace, such as user, trash or mirror. */
    private int type() {
        return new Decoder(namespace).struct(1, (in, version) -> in.i32());
    }
}
