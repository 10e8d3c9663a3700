package io.spirula.mds.data;

import io.spirula.common.encoding.Bytes;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.Metadata;
import io.spirula.mds.state.Namespace;
import io.spirula.mds.store.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Frees what only removed snapshots contained: clones in the data pools, and the records of deleted inodes. */
public final class SnapshotPurge {
    private static final int INODES_AT_ONCE = 256;

    private final Metadata fs;
    private boolean running;

    public SnapshotPurge(Metadata fs) {
        this.fs = fs;
    }

    public void tick() {
        List<Long> removed = fs.snapshots().removed();
        if (running || removed.isEmpty()) {
            return;
        }
        running = true;
        Runnable purged = () -> {
            fs.snapshots().purged(removed);
            running = false;
        };
        fs.journal().sync(() -> fs.cluster().removeSnapshots(removed, () -> releaseInodes(purged)));
    }

    private void releaseInodes(Runnable then) {
        fs.tables().readAll(Namespace.RETAINED, retained -> {
            fs.cache().visit(INODES_AT_ONCE, retained.keySet(), Table::number, this::release, then);
        });
    }

    private void release(Bytes key, @Nullable Inode inode) {
        if (inode != null) {
            fs.namespace().purge(inode);
        }
    }
}
