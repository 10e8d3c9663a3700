package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.rbd.SnapshotNamespace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A mirror snapshot, with only those fields of its namespace that the primary site needs.
 *
 * @param peers the peers that still need the snapshot
 */
record MirrorSnapshot(SnapshotDescription snapshot, boolean isPrimary, boolean complete, List<String> peers) {
    /** Returns null if the snapshot is not a mirror snapshot. */
    static @Nullable MirrorSnapshot of(SnapshotDescription snapshot) {
        if (!(SnapshotNamespace.decode(new Decoder(snapshot.namespace())) instanceof SnapshotNamespace.Mirror mirror)) {
            return null;
        }
        List<String> peers = mirror.peers().stream().map(Bytes::utf8).toList();
        return new MirrorSnapshot(snapshot, mirror.isPrimary(), mirror.complete(), peers);
    }
}
