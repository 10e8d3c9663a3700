package io.spirula.mds.caps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientQuota;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.mds.state.AncestorSearch;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.SnapRealms;
import io.spirula.mds.state.SnapshotTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients about {@linkplain SnapRealms snap realms} and quotas. A client learns only of the realms of the inodes
 * on which it has capabilities.
 *
 * <p>The realm of an {@linkplain SnapRealms#isIndependentFile independent file} is kept up to date only at the clients
 * that may write the file. Other clients get it before they get Fw.
 */
public final class SnapRealmNotifier {
    private static final int MAX_INODES_PER_MESSAGE = 65_536;

    /** The cost in bytes that the tenant scheduler charges for the examination of one capability. */
    private static final int SCAN_COST_BYTES = 4;

    private record CachedRootSnapTrace(long seq, Instant modified, Bytes plain, Bytes dated) {}

    private final FileTree tree;
    private final ClientWorkQueue scheduler;
    private final Collection<MdsSession> sessions;
    private final SnapTraceBarrier barrier;
    private CachedRootSnapTrace root = new CachedRootSnapTrace(0, Instant.EPOCH, Bytes.EMPTY, Bytes.EMPTY);
    private Consumer<MdsSession> memoryCheck = session -> {};

    /**
     * Creates the snap realm service of a rank.
     *
     * @param sessions a view of all sessions
     */
    public SnapRealmNotifier(FileTree tree, Clock clock, ClientWorkQueue scheduler, Collection<MdsSession> sessions) {
        this.tree = tree;
        this.scheduler = scheduler;
        this.sessions = sessions;
        barrier = new SnapTraceBarrier(tree.subtrees(), clock);
    }

    public SnapTraceBarrier barrier() {
        return barrier;
    }

    /** Sets the task that evicts a client whose unsent messages take too much memory. It runs after each message. */
    public void setMemoryCheck(Consumer<MdsSession> check) {
        memoryCheck = check;
    }

    /**
     * Returns the encoded snap trace of an inode: its snap realm and that realm's ancestors, in the format that the
     * client supports. A null inode stands for the root.
     */
    public Bytes encodedTrace(MdsSession session, @Nullable Inode inode) {
        long seq = tree.snapshots().seq();
        Instant modified = tree.snapshots().modified();
        if (tree.realms().rootOf(inode) != null) {
            return encode(session, trace(session, inode, false));
        }
        if (root.seq != seq || !root.modified.equals(modified)) {
            List<SnapRealm> trace = tree.realms().trace(null, false);
            root = new CachedRootSnapTrace(
                    seq, modified, SnapRealm.TRACE.toBytes(trace), SnapRealm.datedTrace(trace, modified));
        }
        return isDated(session) ? root.dated : root.plain;
    }

    private List<SnapRealm> trace(MdsSession recipient, @Nullable Inode inode, boolean isRepetition) {
        List<SnapRealm> trace = tree.realms().trace(inode, isRepetition);
        if (inode != null && trace.size() > 1) {
            barrier.record(recipient, inode);
        }
        return trace;
    }

    private static boolean isDated(MdsSession session) {
        return (session.features() & ClientSession.NEW_SNAPREALM_INFO) != 0;
    }

    private Bytes encode(MdsSession session, List<SnapRealm> trace) {
        return isDated(session)
                ? SnapRealm.datedTrace(trace, tree.snapshots().modified())
                : SnapRealm.TRACE.toBytes(trace);
    }

    /** Tells all clients the realms of all their inodes. They may have missed the last messages of a failed daemon. */
    public void announceAll() {
        var realms = new AncestorSearch(tree.realms()::isRealm);
        for (MdsSession session : sessions) {
            Map<@Nullable Inode, List<Long>> members = new LinkedHashMap<>();
            for (Cap cap : session.caps().values()) {
                if (mayWrite(cap) || !tree.realms().isIndependentFile(cap.inode)) {
                    members.computeIfAbsent(realms.nearest(cap.inode), realm -> new ArrayList<>())
                            .add(cap.inode.ino);
                }
            }
            session.sendAcknowledgementsNext();
            members.forEach((realm, inodes) -> {
                split(session, realm, inodes, List.of());
                if (session.isKernel()) {
                    send(session, ClientSnap.UPDATE, trace(session, realm, true), List.of(), List.of());
                }
            });
        }
    }

    /**
     * Tells the clients that are concerned of a new or removed snapshot.
     *
     * @param op {@link ClientSnap#CREATE} or {@link ClientSnap#DESTROY}
     * @param wasRealm whether the directory was the root of a realm before the change
     */
    public void announceSnapshot(int op, SnapshotTable.Snapshot snapshot, Inode directory, boolean wasRealm) {
        // The kernel keeps the snap context of a file until its flushes are acknowledged.
        sessions.forEach(MdsSession::sendAcknowledgementsNext);
        if (wasRealm != tree.realms().isRealm(directory)) {
            announceSplit(directory);
        }
        var realms = new AncestorSearch(tree.realms()::isRealm);
        for (MdsSession session : sessions) {
            Set<Inode> seen = new HashSet<>();
            for (Cap cap : session.caps().values()) {
                if (mayWrite(cap) && tree.realms().isIndependentFile(cap.inode)) {
                    announceRealm(cap);
                }
                for (Inode at = realms.nearest(cap.inode);
                        at != null && seen.add(at);
                        at = realms.nearest(at.parent())) {
                    if (at == directory
                            || at.attributes().isDirectory() && SnapRealms.hasPriorSnapshot(at, snapshot.id())) {
                        send(session, op, trace(session, at, false), List.of(), List.of());
                    }
                }
            }
        }
    }

    /**
     * Sends clients a realm split, which moves their inodes to the right snap realm after an inode has become or ceased
     * to be the root of a realm, or has got another parent realm.
     */
    public void announceSplit(Inode top) {
        if (!top.attributes().isDirectory()) {
            top.caps().forEach(this::announceRealm);
            return;
        }
        var below = new AncestorSearch(at -> at == top);
        var realms = new AncestorSearch(tree.realms()::isRealm);
        Inode realm = realms.nearest(top);
        for (MdsSession session : sessions) {
            scheduler.spend((long) SCAN_COST_BYTES * session.caps().size());
            List<Long> inodes = new ArrayList<>();
            Set<Long> children = new LinkedHashSet<>();
            Set<Inode> seen = new HashSet<>();
            for (Cap cap : session.caps().values()) {
                Inode at = below.nearest(cap.inode) == null ? null : realms.nearest(cap.inode);
                if (at != null && at == realm) {
                    inodes.add(cap.inode.ino);
                }
                for (; at != null && at != realm && seen.add(at); at = realms.nearest(at.parent())) {
                    if (realms.nearest(at.parent()) == realm) {
                        children.add(at.ino);
                    }
                }
            }
            if (!inodes.isEmpty() || !children.isEmpty()) {
                session.observe(top);
                split(session, top, inodes, List.copyOf(children));
            }
        }
    }

    /**
     * Takes a deleted inode out of its former realm, whose later moves its clients may not learn. With an outdated
     * parent of that realm, a later trace could close a cycle of realms, in which libcephfs loops for ever. The kernel
     * needs no message, because it applies a whole trace before it follows any parent.
     */
    public void announceDeletion(Inode deleted) {
        deleted.caps().stream().filter(cap -> !cap.session.isKernel()).forEach(this::announceRealm);
    }

    /** Tells the client of a capability the realm of its inode. */
    void announceRealm(Cap cap) {
        cap.session.observe(cap.inode);
        split(cap.session, cap.inode, List.of(cap.inode.ino), List.of());
    }

    private static boolean mayWrite(Cap cap) {
        return (cap.held() & (CapBits.FILE_WRITE | CapBits.FILE_BUFFER)) != 0;
    }

    /** Moves inodes and realms of a client into the realm of {@code member}. */
    private void split(MdsSession session, @Nullable Inode member, List<Long> inodes, List<Long> children) {
        List<SnapRealm> trace = trace(session, member, false);
        for (int from = 0; from == 0 || from < inodes.size(); from += MAX_INODES_PER_MESSAGE) {
            List<Long> part = inodes.subList(from, Math.min(from + MAX_INODES_PER_MESSAGE, inodes.size()));
            send(session, ClientSnap.SPLIT, trace, part, from == 0 ? children : List.of());
        }
    }

    private void send(MdsSession session, int op, List<SnapRealm> trace, List<Long> inodes, List<Long> children) {
        if (session.state() != MdsSession.State.EVICTING) {
            long split = op == ClientSnap.SPLIT ? trace.getFirst().ino() : 0;
            session.dependOn(
                    Math.max(tree.snapshots().changedIn(), tree.namespace().inheritanceChangedIn()));
            session.send(new ClientSnap(op, split, inodes, children, encode(session, trace)));
            memoryCheck.accept(session);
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
        tree.namespace().takeChangedQuotas().forEach(this::announceQuota);
        barrier.tick();
    }
}
