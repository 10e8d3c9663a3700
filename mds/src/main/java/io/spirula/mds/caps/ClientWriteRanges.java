package io.spirula.mds.caps;

import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
import java.util.stream.Stream;

/**
 * Maintains each client's max_size, the offset up to which it may write a file. A client is told its max_size only when
 * the value would survive an MDS failover. So if the client dies, the MDS knows how far to probe for the file's
 * objects. Ceph: client_ranges.
 */
public record ClientWriteRanges(NamespaceMutator namespace, Journal journal, RankClusterAccess cluster) {
    private static final long MAX_STEP_BYTES = 1L << 30;
    private static final long LARGE_BYTES = 1024;

    /**
     * Returns the first max_size of the client that creates a file. It need not be journaled before the reply, because
     * the client would replay the create after a failover, and get the same value.
     */
    public static Inode.ClientWriteRange initial(MdsSession creator, FileLayout layout) {
        return new Inode.ClientWriteRange(creator.id, layout.periodBytes());
    }

    /**
     * Raises a client's max_size well above the file's size and {@code wanted}. Returns whether max_size has changed.
     */
    boolean extend(Cap cap, long wanted) {
        Inode inode = cap.inode;
        if (!cap.isWritable() || !inode.attributes().isFile()) {
            return false;
        }
        namespace.beginWrites(inode);
        long size = Math.max(
                inode.attributes().size().bytes(),
                Math.clamp(wanted, 0, cluster.mdsMap().maxFileSize()));
        long period = inode.attributes().layout().periodBytes();
        long limit = Math.ceilDiv(size + 1 + Math.min(size + 1, MAX_STEP_BYTES), period) * period;
        if (limit <= inode.maxSizeOf(cap.session.id)) {
            return false;
        }
        namespace.change(inode, null);
        inode.setLastWriter(cap.session.account);
        inode.setRanges(Stream.concat(others(cap), Stream.of(new Inode.ClientWriteRange(cap.session.id, limit)))
                .toList());
        return true;
    }

    /**
     * Returns whether a change of a file's max_size must wait: the inode's record is large, and the journal is behind.
     * Without this wait, one client message could make the MDS journal all files of that client at once.
     */
    boolean mustWait(Inode file) {
        return file.extraBytes() > LARGE_BYTES && journal.isBehind();
    }

    /**
     * Removes a client's max_size range from an inode. If the journal is behind, the stored record keeps the range,
     * which only causes a needless size recovery later.
     */
    void clear(Cap cap) {
        if (cap.inode.maxSizeOf(cap.session.id) != 0) {
            if (!mustWait(cap.inode)) {
                namespace.save(cap.inode);
            }
            cap.inode.removeRange(cap.session.id);
        }
    }

    private static Stream<Inode.ClientWriteRange> others(Cap cap) {
        return cap.inode.ranges().stream().filter(range -> range.client() != cap.session.id);
    }
}
