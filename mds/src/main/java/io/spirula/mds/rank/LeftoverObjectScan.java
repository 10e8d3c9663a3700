package io.spirula.mds.rank;

import io.spirula.common.env.Reactor;
import io.spirula.common.types.Errno;
import io.spirula.mds.data.DataScan;
import io.spirula.mds.data.FileSizeRepair;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SnapshotTable;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;

/**
 * Scans the pools of a new file system for objects that an earlier file system has left there. Prevents the reuse of
 * the old inode numbers and snapshot ids, and repairs old inodes whose size lags behind their data objects.
 */
final class LeftoverObjectScan {
    private static final Duration RETRY = Duration.ofSeconds(30);

    /**
     * An upper bound of the average snapshot rate of any file system. The current time multiplied by it, and by the
     * step between two ids, is therefore an unused snapshot id.
     */
    private static final long SNAPSHOTS_PER_SECOND = 1024;

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;

    LeftoverObjectScan(FileTree tree, RankStorage storage, RankClusterAccess cluster, Reactor reactor) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
    }

    void avoid(Runnable then) {
        var scan = new DataScan(storage.pools(), cluster, reactor);
        scan.findHighest(errno -> {
            if (errno != 0) {
                retry(errno, () -> avoid(then));
                return;
            }
            storage.tables().ids(OmapTable.Kind.INODES, tables -> {
                long highest = tables.stream()
                        .mapToLong(Inode::lastIn)
                        .filter(InodeAllocator::isPossible)
                        .map(InodeAllocator::inFirstRange)
                        .reduce(scan.highest(), Math::max);
                if (highest > 0) {
                    tree.numbers().skipPast(highest);
                    tree.snapshots()
                            .skipPast(reactor.clock().now().getEpochSecond()
                                    * SNAPSHOTS_PER_SECOND
                                    * SnapshotTable.SEQ_STEP);
                    cluster.log()
                            .info("the pools of " + cluster.mdsMap().name()
                                    + " have files already: the command 'data scan' adds those that the tree lacks");
                    correct(then);
                } else {
                    then.run();
                }
            });
        });
    }

    private void correct(Runnable then) {
        new FileSizeRepair(tree.cache(), tree.namespace(), storage, cluster, reactor).correct(errno -> {
            if (errno == 0) {
                storage.journal().flush(then);
            } else {
                retry(errno, () -> correct(then));
            }
        });
    }

    private void retry(int errno, Runnable task) {
        cluster.log().warn("cannot read the data pools, and will try again: " + Errno.textOf(errno));
        reactor.schedule(RETRY, task);
    }
}
