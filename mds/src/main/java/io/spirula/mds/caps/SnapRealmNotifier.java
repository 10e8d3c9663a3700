package io.spirula.mds.caps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.ClientQuota;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.mds.state.AncestorSearch;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients about snapshot realms and quotas. The root's realm has all snapshots. Each directory with a quota has
 * an empty realm, because clients find the quotas above an inode by its realms.
 */
public final class SnapRealmNotifier {
    private record CachedRootSnapTrace(long seq, Instant modified, Bytes plain, Bytes dated) {}

    private final RankContext fs;
    private final Collection<MdsSession> sessions;
    private CachedRootSnapTrace root = new CachedRootSnapTrace(0, Instant.EPOCH, Bytes.EMPTY, Bytes.EMPTY);

    /**
     * Creates the snap realm service of a rank.
     *
     * @param sessions a view of all sessions
     */
    public SnapRealmNotifier(RankContext fs, Collection<MdsSession> sessions) {
        this.fs = fs;
        this.sessions = sessions;
    }

    /**
     * Returns the directory whose snap realm an inode belongs to: the nearest directory with a quota, from the inode
     * upwards, or else the root. Returns null for a deleted inode.
     */
    private static @Nullable Inode nearest(@Nullable Inode inode) {
        return Inode.nearest(inode, at -> at.isRoot() || at.attributes().quota().isSet());
    }

    /** Returns the inode number of the snap realm that an inode belongs to. */
    public static long of(@Nullable Inode inode) {
        Inode realm = nearest(inode);
        return realm == null ? FilePath.ROOT_INO : realm.ino;
    }

    /**
     * Returns the encoded snap trace of an inode: its snap realm and that realm's ancestors, in the format that the
     * client supports. A null inode stands for the root.
     */
    public Bytes encodedTrace(MdsSession session, @Nullable Inode inode) {
        boolean isDated = (session.features() & ClientSession.NEW_SNAPREALM_INFO) != 0;
        long seq = fs.snapshots().seq();
        Instant modified = fs.snapshots().modified();
        if (of(inode) != FilePath.ROOT_INO) {
            return isDated ? SnapRealm.datedTrace(trace(inode), modified) : SnapRealm.TRACE.toBytes(trace(inode));
        }
        if (root.seq != seq || !root.modified.equals(modified)) {
            List<SnapRealm> trace = trace(null);
            root = new CachedRootSnapTrace(
                    seq, modified, SnapRealm.TRACE.toBytes(trace), SnapRealm.datedTrace(trace, modified));
        }
        return isDated ? root.dated : root.plain;
    }

    private List<SnapRealm> trace(@Nullable Inode inode) {
        SnapContext context = fs.snapshots().context();
        List<SnapRealm> realms = new ArrayList<>();
        for (Inode at = nearest(inode); at != null && !at.isRoot(); at = nearest(at.parent())) {
            realms.add(new SnapRealm(at.ino, 1, of(at.parent()), 1, 1, List.of(), List.of()));
        }
        realms.add(new SnapRealm(FilePath.ROOT_INO, 1, 0, 1, context.sequence(), context.snaps(), List.of()));
        return realms;
    }

    /** Tells all clients the current snapshots. */
    public void announceSnapshots(int op) {
        for (MdsSession session : sessions) {
            session.dependOn(fs.snapshots().changedIn());
            session.send(new ClientSnap(op, 0, List.of(), List.of(), encodedTrace(session, null)));
        }
    }

    /**
     * Sends clients a realm split, which moves their inodes to the right snap realm after a directory has got or lost a
     * quota, or was renamed.
     */
    public void announceSplit(Inode directory) {
        long realm = of(directory);
        var below = new AncestorSearch(at -> at == directory);
        var quotas =
                new AncestorSearch(at -> at.isRoot() || at.attributes().quota().isSet());
        for (MdsSession session : sessions) {
            List<Long> inodes = new ArrayList<>();
            List<Long> children = new ArrayList<>();
            session.caps().values().stream()
                    .map(cap -> cap.inode)
                    .filter(inode -> below.nearest(inode) != null)
                    .forEach(inode -> {
                        if (of(quotas.nearest(inode)) == realm) {
                            inodes.add(inode.ino);
                        } else if (inode.attributes().quota().isSet() && of(quotas.nearest(inode.parent())) == realm) {
                            children.add(inode.ino);
                        }
                    });
            if (!inodes.isEmpty() || !children.isEmpty()) {
                session.observe(directory);
                session.dependOn(fs.snapshots().changedIn());
                session.send(
                        new ClientSnap(ClientSnap.SPLIT, realm, inodes, children, encodedTrace(session, directory)));
            }
        }
    }

    public void announceQuota(Inode directory) {
        var message = new ClientQuota(
                directory.ino,
                directory.attributes().tree(),
                directory.attributes().quota());
        directory.caps().forEach(cap -> cap.session.send(message));
    }

    /** Sends clients the current usage of each quota whose usage has changed since the last tick. */
    public void tick() {
        fs.namespace().takeChangedQuotas().forEach(this::announceQuota);
    }
}
