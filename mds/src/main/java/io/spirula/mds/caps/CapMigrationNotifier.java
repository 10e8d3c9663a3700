package io.spirula.mds.caps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SnapshotTable;
import io.spirula.mds.state.SubtreeMap;
import java.util.Deque;

/** Tells clients that their capabilities have migrated between ranks. A migrating capability has only the PIN bit. */
public record CapMigrationNotifier(
        SnapshotTable snapshots,
        SubtreeMap subtrees,
        RankClusterAccess cluster,
        CapIssuer caps,
        SnapRealmNotifier realms) {
    /**
     * Waits until inodes that are frozen for a migration are idle: no client holds more than PIN, and no operation on
     * their objects is in flight. Removes idle inodes from {@code frozen}, and returns true if none is left. Otherwise
     * {@code retry} runs when a busy inode's state changes.
     */
    public static boolean awaitIdle(Deque<Inode> frozen, Runnable retry) {
        for (; !frozen.isEmpty(); frozen.removeLast()) {
            Inode inode = frozen.getLast();
            if (inode.hasDataOperation() || inode.caps().stream().anyMatch(cap -> (cap.held() & ~CapBits.PIN) != 0)) {
                if (!inode.hasWaiter(retry)) {
                    inode.addWaiter(retry);
                }
                return false;
            }
        }
        return true;
    }

    /**
     * Sends a client the IMPORT message for a capability that has migrated from another rank. The message grants Ls,
     * which is revoked at once so that the client has to answer. The answer confirms the import, and says whether the
     * file is still open.
     */
    public void adopt(Cap cap, int formerRank, long formerId) {
        cap.issueInReply(CapBits.PIN | CapBits.LINK_SHARED);
        cap.makeAuthoritative();
        cap.session.dependOn(snapshots.changedIn());
        Bytes trace = realms.encodedTrace(cap.session, cap.inode);
        var move = new ClientCaps.CapPeer(formerRank, formerId, (int) subtrees.clock(), trace);
        caps.send(cap, ClientCaps.IMPORT, move);
        caps.reevaluate(cap.inode);
    }

    /**
     * Makes a client open a session with another rank. Clients open one only when a capability is exported to that
     * rank, so this method announces the export of {@code cap} and immediately imports it back. The inode cannot
     * migrate until the client has answered.
     */
    public void introduce(Cap cap, int rank) {
        var move = new ClientCaps.CapPeer(rank, cap.id, 0, Bytes.EMPTY);
        cap.session.sendAfterMap(cluster, export(cap.inode.ino, cap.id, move));
        adopt(cap, rank, cap.id);
    }

    /** Makes a client drop a capability on an inode that has left this rank, if it still has that capability. */
    public static void end(MdsSession session, long ino, long id) {
        session.send(export(ino, id, ClientCaps.CapPeer.NONE));
    }

    private static ClientCaps export(long ino, long id, ClientCaps.CapPeer move) {
        var state = new ClientCaps.CapState(ino, 0, id, 0, 0, 0, 0, 0);
        return new ClientCaps(
                0,
                ClientCaps.EXPORT,
                state,
                0,
                ClientCaps.CapInodeAttributes.NONE,
                0,
                0,
                0,
                CallerCredentials.ROOT,
                0,
                move);
    }
}
