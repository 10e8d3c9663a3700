package io.spirula.mds.rank;

import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientMetrics;
import io.spirula.common.message.cephfs.ClientReclaim;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.mds.request.FsChangeHookInvoker;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.MdsSession;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The message types that a rank accepts from clients, each with the access that it needs. Other types are denied. All
 * but the opening of a session need an open session, and may refer only to that session's state.
 */
public enum AcceptedClientMessage {
    /**
     * Opens, renews or closes the client's session. The client's cephx key must permit reading the root of the mount.
     */
    SESSION(ClientSession.class),
    /** A metadata request, which needs the permissions that its operation declares. */
    REQUEST(ClientRequest.class),
    /** Updates one of the session's capabilities. A cap flush also writes the inode. */
    CAPS(ClientCaps.class),
    /** Releases capabilities of the client's session. */
    RELEASE(ClientCapRelease.class),
    /** Releases a dentry lease of the client's session. */
    LEASE(ClientLease.class),
    /**
     * Restores caps and file locks after a failover, but only on inodes that the client could look up and with cap bits
     * that it may have.
     */
    RECONNECT(ClientReconnect.class),
    /** Ends an earlier session of the same cephx key, for a restarted client such as an NFS server. */
    RECLAIM(ClientReclaim.class),
    /** Reports the client's metrics, and accesses no metadata. */
    METRICS(ClientMetrics.class);

    private static final Set<Class<?>> DECLARED =
            Stream.of(values()).map(rule -> rule.type).collect(Collectors.toSet());

    private final Class<? extends Message> type;

    AcceptedClientMessage(Class<? extends Message> type) {
        this.type = type;
    }

    public static boolean existsFor(Class<?> type) {
        return DECLARED.contains(type);
    }

    /**
     * Returns those dirty cap bits of a cap flush that the client has permission to write. Write permission stays with
     * the cap, so it survives a rename of the open file.
     *
     * @param knowsHeldBits whether the MDS knows which caps the client held when it sent the flush; false during a
     *     recovery
     */
    static int flushable(MdsSession session, ClientCaps flush, boolean knowsHeldBits) {
        Cap cap = session.capOn(flush.cap().ino());
        int dirty = flush.cap().dirty();
        if (cap == null || dirty == 0) {
            return 0;
        }
        ClientPermissions access = session.access();
        boolean mayChown = (dirty & CapBits.AUTH_EXCL) != 0
                && access.ignoresUsers()
                && access.mayWrite(cap.inode)
                && (!knowsHeldBits || (cap.held() & CapBits.AUTH_EXCL) != 0 || !FsChangeHookInvoker.watch(cap.inode));
        int permitted = !cap.isWritable() ? 0 : mayChown ? dirty : dirty & ~CapBits.AUTH_EXCL;
        if (permitted != dirty) {
            session.denied(() -> "flush of " + CapBits.text(dirty & ~permitted) + " on inode " + cap.inode);
        }
        return permitted;
    }

    /**
     * Returns whether a reconnecting client may keep its cap on an inode. A non-primary hard link grants access only if
     * its directory is cached.
     */
    static boolean mayRestore(MdsSession session, Inode inode, InodeCache cache) {
        ClientPermissions access = session.access();
        return inode.maxSizeOf(session.id) != 0
                || access.mayRead(inode)
                        && (access.maySearch(inode.parent())
                                || inode.links().stream()
                                        .skip(1)
                                        .map(link -> cache.cached(link.directory()))
                                        .anyMatch(directory -> directory != null
                                                && access.mayRead(directory)
                                                && access.maySearch(directory)));
    }

    static boolean mayReclaim(MdsSession session, MdsSession earlier) {
        boolean permitted = earlier.account == session.account;
        if (!permitted) {
            session.denied(() -> "reclaim of session " + earlier.id);
        }
        return permitted;
    }
}
