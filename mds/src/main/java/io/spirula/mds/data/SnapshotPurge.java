package io.spirula.mds.data;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.InodeNumberTables;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.util.List;

/**
 * Frees the data that only removed snapshots contained: clones in the data pools, and the records of deleted inodes.
 */
public final class SnapshotPurge {
    private static final int MAX_INODES_IN_FLIGHT = 256;

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private boolean running;

    public SnapshotPurge(FileTree tree, RankStorage storage, RankClusterAccess cluster, Reactor reactor) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
    }

    public void tick() {
        List<Long> removed = tree.snapshots().removed();
        if (running || removed.isEmpty()) {
            return;
        }
        running = true;
        Runnable purged = () -> {
            tree.snapshots().purged(removed);
            running = false;
        };
        // The tables learn of the removal first. Otherwise the loss of the journal would revive an empty snapshot.
        storage.journal().flush(() -> cluster.removeSnapshots(removed, () -> releaseInodes(purged)));
    }

    private void releaseInodes(Runnable then) {
        InodeNumberTables.visitRetained(
                storage.tables(),
                (keys, next) -> AsyncForEach.run(MAX_INODES_IN_FLIGHT, keys.iterator(), this::release, next),
                then);
    }

    private void release(Bytes key, Runnable done) {
        tree.cache().find(OmapTable.number(key), inode -> {
            if (storage.journal().isBehind()) {
                storage.journal().whenAdvanced(() -> reactor.execute(() -> release(key, done)));
                return;
            }
            if (inode != null && inode.isPurged()) {
                tree.namespace().purge(inode);
            }
            reactor.execute(done);
        });
    }
}
