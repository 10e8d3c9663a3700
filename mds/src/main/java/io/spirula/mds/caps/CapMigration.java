package io.spirula.mds.caps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import java.util.Deque;

/** Tells clients that their capabilities have migrated between ranks. A migrating capability has only the PIN bit. */
public record CapMigration(RankContext fs, CacheCoherence coherence) {
    /**
     * Removes the inodes from a list that no client and no data operation uses any more. Returns true if the list is
     * then empty; otherwise {@code retry} runs after the next event on a busy inode.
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
     * Imports a client's capability on a frozen inode from another rank. The new capability has one bit that is revoked
     * immediately; the client's acknowledgement confirms the import, and says whether the file is still open.
     */
    public void adopt(Cap cap, int formerRank, long formerId) {
        cap.issueInReply(CapBits.PIN | CapBits.LINK_SHARED);
        cap.makeAuthoritative();
        cap.session.dependOn(fs.snapshots().changedIn());
        Bytes realms = coherence.realms().encodedTrace(cap.session, cap.inode);
        var move =
                new ClientCaps.CapPeer(formerRank, formerId, (int) fs.subtrees().clock(), realms);
        coherence.caps().send(cap, ClientCaps.IMPORT, move);
        coherence.caps().reevaluate(cap.inode);
    }

    /**
     * Makes a client open a session with another rank. Clients do so only when a capability is exported there, so this
     * method exports one and imports it back. The inode is busy until the client has answered.
     */
    public void introduce(Cap cap, int rank) {
        var move = new ClientCaps.CapPeer(rank, cap.id, 0, Bytes.EMPTY);
        cap.session.sendAfterMap(fs.cluster(), export(cap.inode.ino, cap.id, move));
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
