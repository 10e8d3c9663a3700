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
import io.spirula.mds.request.FsHookRunner;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.MdsSession;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The messages that a rank takes from clients, each with what it reads and writes. A message without a rule is denied.
 * All but the opening of a session need an open session, and name its state only.
 */
public enum ClientMessageRule {
    /** Opens, renews or closes the client's session. The key has to be able to read the root of the mount. */
    SESSION(ClientSession.class),
    /** Needs the rights that its operation declares. */
    REQUEST(ClientRequest.class),
    /** Changes one of the session's capabilities. A flush also writes the inode. */
    CAPS(ClientCaps.class),
    /** Gives up capabilities of the session. */
    RELEASE(ClientCapRelease.class),
    /** Gives up a lease of the session. */
    LEASE(ClientLease.class),
    /** Restores capabilities and locks, on inodes that the key could look up and with the bits that it may have. */
    RECONNECT(ClientReconnect.class),
    /** Ends another session of the same key. */
    RECLAIM(ClientReclaim.class),
    /** Reads and writes nothing. */
    METRICS(ClientMetrics.class);

    private static final Set<Class<?>> DECLARED =
            Stream.of(values()).map(rule -> rule.type).collect(Collectors.toSet());

    private final Class<? extends Message> type;

    ClientMessageRule(Class<? extends Message> type) {
        this.type = type;
    }

    public static boolean existsFor(Class<?> type) {
        return DECLARED.contains(type);
    }

    /**
     * Returns the dirty bits of a flush that may change the inode. An open file stays writable when it is moved.
     *
     * @param knowsHeldBits false during a recovery, when a flush may be older than the client's report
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
                && (!knowsHeldBits || (cap.held() & CapBits.AUTH_EXCL) != 0 || !FsHookRunner.watch(cap.inode));
        int permitted = !cap.isWritable() ? 0 : mayChown ? dirty : dirty & ~CapBits.AUTH_EXCL;
        if (permitted != dirty) {
            session.denied(() -> "flush of " + CapBits.text(dirty & ~permitted) + " on inode " + cap.inode);
        }
        return permitted;
    }

    /** Returns whether a client may have an inode. The directory of a further link counts only if it is cached. */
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
