package io.spirula.mds.rank;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.caps.CapMigrationNotifier;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.request.RequestServer;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MessageMemoryEstimator;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.Journal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restores the capabilities, file locks and unsafe requests that clients had at the previous MDS daemon. It gathers the
 * clients' reconnect messages, installs the capabilities, and then replays the requests that were answered but not
 * durable. The order between clients does not matter, because a client sees another client's change only once it is
 * durable.
 */
final class ClientStateRecovery {
    private record CapToRestore(MdsSession session, ClientReconnect.ReconnectedCap held) {}

    private record ReplayedRequest(MdsSession session, ClientRequest request) {}

    private final InodeCache cache;
    private final SubtreeMap subtrees;
    private final Journal journal;
    private final Reactor reactor;
    private final CoherenceServices coherence;
    private final RequestServer server;
    private final SessionMap sessions;
    private final Map<CephxKeyResourceUsage, Long> reportedBytes = new LinkedHashMap<>();
    private final Map<Long, List<CapToRestore>> claims = new LinkedHashMap<>();
    private final List<ReplayedRequest> replays = new ArrayList<>();

    /** The inodes whose reconnected caps have yet to be re-evaluated when the rank becomes active. */
    private final Set<Long> claimed = new LinkedHashSet<>();

    ClientStateRecovery(
            InodeCache cache,
            SubtreeMap subtrees,
            Journal journal,
            Reactor reactor,
            CoherenceServices coherence,
            RequestServer server,
            SessionMap sessions) {
        this.sessions = sessions;
        this.cache = cache;
        this.subtrees = subtrees;
        this.journal = journal;
        this.reactor = reactor;
        this.coherence = coherence;
        this.server = server;
    }

    /**
     * Charges the memory of a reconnect or replay message to the client's cephx key. Returns false if the client is
     * evicted for exceeding its share.
     */
    private boolean admit(MdsSession session, Message report) {
        long bytes = MessageMemoryEstimator.of(report);
        session.account.charge(bytes);
        reportedBytes.merge(session.account, bytes, Long::sum);
        sessions.evictIfOverdrawn(session);
        return session.state() != MdsSession.State.EVICTING;
    }

    void reconnect(MdsSession session, ClientReconnect message) {
        if (!admit(session, message)) {
            return;
        }
        for (ClientReconnect.ReconnectedCap held : message.caps()) {
            claims.computeIfAbsent(held.ino(), ino -> new ArrayList<>(1)).add(new CapToRestore(session, held));
        }
        if (!message.more()) {
            session.open(reactor.clock().nanoTime());
            session.send(SessionMap.opened(session));
        }
    }

    /**
     * Returns whether a request is a client's replay of a change, which the recovery executes. Other requests are
     * deferred until the rank is active.
     */
    static boolean takes(ClientRequest request) {
        MdsOp op = request.op();
        return request.isReplay() && op != null && op.isWrite();
    }

    void replay(MdsSession session, ClientRequest request) {
        if (admit(session, request)) {
            replays.add(new ReplayedRequest(session, request));
        }
    }

    /** Restores the reconnected caps, replays the unsafe requests, and then runs a task. */
    void restore(Runnable then) {
        refundReports(); // Each restored capability is charged, and must not count twice.
        installAll(false, () -> AsyncForEach.run(1, replays.iterator(), this::repeat, () -> installAll(true, then)));
    }

    /**
     * Replays one unsafe request. If the request creates an inode, the client's cap on it is restored immediately,
     * because a later replayed request may unlink that inode.
     */
    private void repeat(ReplayedRequest replay, Runnable done) {
        server.handle(replay.session, replay.request, () -> {
            install(cache.cached(replay.request.ino()), false);
            reactor.execute(done);
        });
    }

    private void installAll(boolean isLastTry, Runnable then) {
        cache.visit(4096, List.copyOf(claims.keySet()), ino -> ino, (ino, inode) -> install(inode, isLastTry), then);
    }

    /**
     * Restores the caps that reconnecting clients have reported for an inode. A cap for which the client lacks
     * permission is tried once more later, because a replayed request or a newly loaded directory may give the inode a
     * permitted path.
     */
    private void install(@Nullable Inode inode, boolean isLastTry) {
        if (inode == null || inode.isReplica()) {
            return;
        }
        claimed.add(inode.ino);
        for (CapToRestore claim : Objects.requireNonNullElse(claims.remove(inode.ino), List.<CapToRestore>of())) {
            MdsSession session = claim.session;
            if (!session.isOpen() || inode.isPurged() || session.caps().containsKey(inode.ino)) {
                continue;
            }
            if (AcceptedClientMessage.mayRestore(session, inode, cache)) {
                install(session, inode, claim.held);
                sessions.evictIfOverdrawn(session);
            } else if (isLastTry) {
                session.denied(() -> "reconnect of inode " + inode);
                CapMigrationNotifier.end(
                        session, inode.ino, claim.held.capId()); // The client must not trust its cache.
            } else {
                claims.computeIfAbsent(inode.ino, ino -> new ArrayList<>(1)).add(claim);
            }
        }
    }

    private void install(MdsSession session, Inode inode, ClientReconnect.ReconnectedCap held) {
        Cap cap = coherence.caps().add(session, inode, held.capId(), held.issued() | CapBits.PIN);
        cap.setWanted(held.wanted());
        cap.makeAuthoritative();
        held.fcntl().forEach(lock -> relock(session, inode, RequestArgs.FileLockArgs.FCNTL, lock));
        held.flock().forEach(lock -> relock(session, inode, RequestArgs.FileLockArgs.FLOCK, lock));
        if (!held.path().path().isEmpty()) { // The previous daemon's lease on the name is unknown here.
            session.send(new ClientLease(
                    ClientLease.REVOKE, held.path().ino(), 0, 0, held.path().path()));
        }
    }

    private void relock(MdsSession session, Inode inode, int rule, FileLock lock) {
        var own = new FileLock(lock.start(), lock.length(), session.id, lock.owner(), lock.pid(), lock.type());
        if (coherence.locks().isBelowLimit(session.id)) {
            coherence.locks().restore(inode.ino, rule, own);
        } else if (session.isOpen()) {
            sessions.evict(session, "whose key reports too many locks", () -> {});
        }
    }

    /**
     * Re-evaluates the restored caps when the rank becomes active, and tells clients to drop unused caps on inodes that
     * may have migrated.
     */
    void settle() {
        claimed.stream().map(cache::cached).filter(Objects::nonNull).forEach(coherence.caps()::resume);
        claimed.clear();
        if (subtrees.clock() > 0) {
            // These inodes may have left. The capability of an open file stays until its new rank replaces it.
            List<CapToRestore> unused = claims.values().stream()
                    .flatMap(List::stream)
                    .filter(claim -> claim.held.wanted() == 0)
                    .toList();
            journal.sync(() -> unused.stream()
                    .filter(claim -> !claim.session.caps().containsKey(claim.held.ino()))
                    .forEach(claim -> CapMigrationNotifier.end(claim.session, claim.held.ino(), claim.held.capId())));
        }
        claims.clear();
        replays.clear();
        refundReports();
    }

    private void refundReports() {
        reportedBytes.forEach((account, bytes) -> account.charge(-bytes));
        reportedBytes.clear();
    }
}
