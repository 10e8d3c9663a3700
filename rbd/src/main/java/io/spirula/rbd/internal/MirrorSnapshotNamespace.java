package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The mirroring state that an rbd mirror snapshot stores in its snapshot namespace. Has only the fields that the
 * primary site needs. Ceph: cls::rbd::MirrorSnapshotNamespace.
 *
 * @param peers the peers that still need the snapshot
 */
record MirrorSnapshotNamespace(ImageHeader.Snapshot snapshot, int state, boolean complete, List<String> peers) {
    private static final int TYPE = 3;
    private static final int PRIMARY = 0;

    /** Decodes a snapshot's mirror namespace. Returns null if it is not a mirror snapshot. */
    static @Nullable MirrorSnapshotNamespace of(ImageHeader.Snapshot snapshot) {
        if (snapshot.type() != TYPE) {
            return null;
        }
        return new Decoder(snapshot.namespace())
                .struct(
                        1,
                        (in, v) -> new MirrorSnapshotNamespace(
                                snapshot, in.skip(4).u8(), in.bool(), in.list(Decoder::string)));
    }

    /**
     * Encodes the snapshot namespace for a new mirror snapshot of a primary image. The snapshot is marked as
     * incomplete.
     */
    static Bytes fresh(List<String> peers) {
        Consumer<Encoder> fields = out -> {
            out.u32(TYPE).u8(PRIMARY).bool(false).list(peers, (peer, o) -> o.string(peer));
            out.string("").u64(ImageHeader.HEAD).u64(0).u32(0); // Only non-primary images use these.
        };
        return new Encoder().struct(1, 1, fields).toBytes();
    }

    /** Returns whether the image was primary, and was not being demoted, when it got this snapshot. */
    boolean isPrimary() {
        return state == PRIMARY;
    }
}
