package io.spirula.mds.data;

import io.spirula.common.env.Reactor;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.RadosIo;
import io.spirula.mds.store.RadosOpFactory;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/**
 * Finds the files whose objects were purged, but whose deletion was lost with a part of the journal. Clients would read
 * such a file as zeros, because a missing object is a hole.
 *
 * <p>The first object of a file holds the backtrace, and only a purge removes it. So a file is suspect if that object
 * is missing, although the backtrace was written or the file has a size.
 */
public final class PurgedFileScan {
    private final RadosIo pools;
    private final Reactor reactor;
    private final DataScan scan;

    /** The files without their first object, each with whether its backtrace had been written. */
    private final SortedMap<Long, Boolean> suspects = new TreeMap<>();

    private final SortedSet<Long> partlyPurged = new TreeSet<>();

    public PurgedFileScan(RadosIo pools, RankClusterAccess cluster, Reactor reactor) {
        this.pools = pools;
        this.reactor = reactor;
        scan = new DataScan(pools, cluster, reactor);
    }

    /** Looks for the first object of an inode, and then runs a task asynchronously. */
    public void check(Inode inode, Runnable then) {
        boolean hasBacktrace = inode.hasObjects() && !inode.needsBacktrace();
        boolean hasData = inode.attributes().size().bytes() > 0
                && !inode.attributes().inline().isInline();
        if (!inode.attributes().isFile() || inode.isDeleted() || !hasBacktrace && !hasData) {
            reactor.execute(then);
            return;
        }
        pools.read(FileObjectOps.locate(inode.ino, inode.attributes().layout(), 0), RadosOpFactory.STAT, answer -> {
            if (answer.isMissing()) {
                suspects.put(inode.ino, hasBacktrace);
            }
            then.run();
        });
    }

    /** Lists the data pools for further objects of the suspect files. {@code then} gets 0 or an errno. */
    public void finish(IntConsumer then) {
        if (suspects.isEmpty()) {
            then.accept(0);
            return;
        }
        DataScan.ObjectVisitor visitor = (object, ino, number, done) -> {
            if (!suspects.containsKey(ino)) {
                reactor.execute(done);
                return;
            }
            // A listing also has the objects that exist only in snapshots.
            pools.read(object, RadosOpFactory.STAT, answer -> {
                // Without a backtrace yet, the file may simply begin with a hole.
                if (!answer.isMissing() && Boolean.TRUE.equals(suspects.remove(ino))) {
                    partlyPurged.add(ino);
                }
                done.run();
            });
        };
        scan.visitAll(visitor, () -> then.accept(scan.errno()));
    }

    /** Returns the files of which no object is left. */
    public SortedSet<Long> purged() {
        return new TreeSet<>(suspects.keySet());
    }

    /** Returns the files that have lost their first object, but not all. */
    public SortedSet<Long> partlyPurged() {
        return partlyPurged;
    }
}
