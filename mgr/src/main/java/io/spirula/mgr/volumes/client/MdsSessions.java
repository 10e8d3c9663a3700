package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandException;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientQuota;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientRequestForward;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's sessions with the MDS ranks of one file system. The client caches nothing: it releases every capability
 * and lease immediately. A request completes with its safe reply, and is resent if another MDS takes over its rank. All
 * methods are called on the reactor.
 */
final class MdsSessions {
    private enum SessionState {
        NEW,
        OPENING,
        OPEN,
        /** The rank has failed over: another MDS recovers it, and will wait for this client to reconnect. */
        LOST,
        CLOSING
    }

    private static final class RankSession {
        private SessionState phase = SessionState.NEW;
        private long gid;
        private @Nullable Connection connection;

        /**
         * The session's push sequence: the number of unsolicited messages from the MDS. The request to close the
         * session must carry it.
         */
        private long pushed;

        /**
         * True if the rank has imported a capability before its release arrived. The rank cannot revoke it until this
         * client connects.
         */
        private boolean importedCaps;

        void send(Message message) {
            if (connection != null) {
                connection.send(message);
            }
        }
    }

    private static final class InFlightMdsRequest {
        private final ClientRequest request;
        private final CompletableFuture<ClientReply> reply = new CompletableFuture<>();
        private int rank;
        private int attempts;
        private int forwards;

        /**
         * The highest MDS rank to which this request has been resent. After an ESTALE reply, the ranks are tried in
         * ascending order.
         */
        private int searchedUpTo;

        private boolean sent;

        InFlightMdsRequest(ClientRequest request) {
            this.request = request;
        }
    }

    private final Messenger messenger;
    private final Map<String, String> metadata;
    private final Map<Integer, RankSession> sessions = new TreeMap<>();
    private final TreeMap<Long, InFlightMdsRequest> pending = new TreeMap<>();
    private MdsMap map = MdsMap.EMPTY;
    private @Nullable CompletableFuture<Void> closed;

    MdsSessions(Messenger messenger, Map<String, String> metadata) {
        this.messenger = messenger;
        this.metadata = metadata;
    }

    void mapChanged(MdsMap next) {
        map = next;
        sessions.forEach((rank, session) -> {
            MdsInfo holder = map.holder(rank);
            if (session.connection != null && (holder == null || holder.gid() != session.gid)) {
                session.connection.close();
                session.connection = null;
                session.phase = session.phase == SessionState.OPENING && !hasRequests(rank)
                        ? SessionState.NEW
                        : SessionState.LOST;
                pending.values().stream().filter(p -> p.rank == rank).forEach(p -> p.sent = false);
            }
        });
        advance();
    }

    private boolean hasRequests(int rank) {
        return pending.values().stream().anyMatch(p -> p.rank == rank);
    }

    CompletableFuture<ClientReply> submit(ClientRequest request) {
        InFlightMdsRequest added = new InFlightMdsRequest(request);
        pending.put(request.tid(), added);
        advance();
        return added.reply;
    }

    /** Closes all MDS sessions. Otherwise an MDS that takes over a rank would wait for this client to reconnect. */
    CompletableFuture<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        closed = done;
        pending.clear();
        advance();
        return done;
    }

    /** Opens, reconnects or closes sessions and sends pending requests, as far as the state of each MDS rank allows. */
    private void advance() {
        for (InFlightMdsRequest p : pending.values()) {
            p.rank = map.in().contains(p.rank) ? p.rank : 0;
            sessions.computeIfAbsent(p.rank, rank -> new RankSession());
        }
        sessions.forEach(this::advance);
        if (closed != null && sessions.values().stream().allMatch(s -> s.phase == SessionState.NEW)) {
            closed.complete(null);
        }
    }

    private void advance(int rank, RankSession session) {
        MdsInfo holder = map.holder(rank);
        if (holder == null) {
            return;
        }
        if (session.phase == SessionState.LOST && holder.state() == MdsState.RECONNECT) {
            connect(session, holder, SessionState.OPEN, new ClientReconnect(List.of(), false));
        }
        if (holder.state() != MdsState.ACTIVE && holder.state() != MdsState.STOPPING) {
            return;
        }
        if (session.phase == SessionState.LOST) {
            session.phase = SessionState.NEW; // The daemon did not wait, so it does not know the session.
        }
        if (session.phase == SessionState.NEW && (hasRequests(rank) || session.importedCaps)) {
            connect(session, holder, SessionState.OPENING, ClientSession.requestOpen(metadata));
        } else if (session.phase == SessionState.OPEN && closed != null) {
            session.phase = SessionState.CLOSING;
            session.send(ClientSession.of(ClientSession.REQUEST_CLOSE, session.pushed));
        } else if (session.phase == SessionState.OPEN) {
            pending.values().stream().filter(p -> p.rank == rank && !p.sent).forEach(p -> send(session, p));
        }
    }

    private void connect(RankSession session, MdsInfo holder, SessionState phase, Message first) {
        session.connection = messenger.connect(EntityType.MDS, holder.addrs());
        session.gid = holder.gid();
        session.phase = phase;
        session.pushed = 0;
        session.send(first);
    }

    private void send(RankSession session, InFlightMdsRequest p) {
        ClientRequest r = p.request;
        p.sent = true;
        session.send(new ClientRequest(
                r.tid(),
                pending.firstKey(),
                map.epoch(),
                0,
                p.attempts++,
                p.forwards,
                r.code(),
                r.caller(),
                0,
                r.args(),
                r.path(),
                r.path2(),
                List.of(),
                r.stamp(),
                r.data(),
                r.encryption()));
    }

    private @Nullable RankSession sessionOf(Connection connection) {
        return sessions.values().stream()
                .filter(s -> connection.equals(s.connection))
                .findFirst()
                .orElse(null);
    }

    void dispatch(Connection connection, Message message) {
        RankSession session = sessionOf(connection);
        if (session == null) {
            return;
        }
        switch (message) {
            case ClientSession m -> received(session, m);
            case ClientReply m -> received(session, m);
            case ClientRequestForward m -> {
                InFlightMdsRequest p = pending.get(m.tid());
                if (p != null) {
                    p.forwards = m.forwards();
                    redirect(p, m.rank());
                }
            }
            case ClientCaps m -> received(session, m);
            case ClientLease m -> {
                session.send(new ClientLease(ClientLease.RELEASE, m.directory(), m.seq(), 0, m.name()));
                pushed(session);
            }
            case ClientSnap _, ClientQuota _ -> pushed(session);
            default -> {} // Daemons also send their maps, which the monitors deliver, too.
        }
    }

    private void received(RankSession session, ClientCaps m) {
        ClientCaps.CapState cap = m.cap();
        var item = new ClientCapRelease.Item(cap.ino(), cap.id(), m.move().migrateSeq(), cap.seq());
        session.send(new ClientCapRelease(List.of(item), 0));
        pushed(session);
        if (m.op() == ClientCaps.EXPORT
                && m.move().id() != 0
                && map.in().contains(m.move().rank())) {
            sessions.computeIfAbsent(m.move().rank(), rank -> new RankSession()).importedCaps = true;
            advance();
        }
    }

    private static void pushed(RankSession session) {
        session.pushed++;
        if (session.phase == SessionState.CLOSING) {
            session.send(ClientSession.of(ClientSession.REQUEST_CLOSE, session.pushed));
        }
    }

    private void received(RankSession session, ClientSession m) {
        switch (m.op()) {
            case ClientSession.OPEN -> {
                session.phase = session.phase == SessionState.OPENING ? SessionState.OPEN : session.phase;
                advance();
            }
            case ClientSession.CLOSE ->
                ended(
                        session,
                        new CommandException(Errno.EAGAIN, "the metadata server has closed the session; try again"));
            case ClientSession.REJECT -> {
                String reason = m.metadata().getOrDefault("error_string", "no reason given");
                ended(session, new CommandException(Errno.EPERM, "the metadata server refuses the session: " + reason));
            }
            case ClientSession.FLUSHMSG -> session.send(ClientSession.of(ClientSession.FLUSHMSG_ACK, m.seq()));
            default -> {} // A client without a cache needs no renewals, and has nothing to recall.
        }
    }

    /** Handles a connection reset by an MDS: drops the session and fails its requests with EAGAIN. */
    void reset(Connection connection) {
        RankSession session = sessionOf(connection);
        if (session != null) {
            ended(
                    session,
                    new CommandException(Errno.EAGAIN, "the metadata server has dropped the session; try again"));
        }
    }

    private void ended(RankSession session, CommandException why) {
        if (session.connection != null) {
            session.connection.close();
        }
        List<InFlightMdsRequest> failed = pending.values().stream()
                .filter(p -> session.equals(sessions.get(p.rank)))
                .toList();
        pending.values().removeAll(failed);
        sessions.values().remove(session);
        failed.forEach(p -> p.reply.completeExceptionally(why));
        advance();
    }

    private void received(RankSession session, ClientReply m) {
        List<InodeStat> inodes = new ArrayList<>();
        if (m.dentry() != null) {
            inodes.add(m.dentry().directory());
        }
        if (m.target() != null) {
            inodes.add(m.target());
        }
        if (m.code() == MdsOp.READDIR.code() && m.result() >= 0) {
            ReaddirPage.CODEC.fromBytes(m.extra()).entries().forEach(e -> inodes.add(e.inode()));
        }
        List<ClientCapRelease.Item> caps = inodes.stream()
                .filter(i -> i.cap().id() != 0)
                .map(i -> new ClientCapRelease.Item(
                        i.ino(), i.cap().id(), i.cap().migrateSeq(), i.cap().seq()))
                .toList();
        if (!caps.isEmpty()) {
            session.send(new ClientCapRelease(caps, 0));
        }
        InFlightMdsRequest p = pending.get(m.tid());
        if (!m.safe()) {
            session.send(ClientSession.of(ClientSession.REQUEST_FLUSH_MDLOG, 0));
        } else if (p != null && !(m.result() == -Errno.ESTALE && askNextRank(p))) {
            pending.remove(m.tid());
            p.reply.complete(m);
        }
    }

    /**
     * Resends a request that failed with ESTALE to the next MDS rank. Returns false if no rank is left. The client must
     * search for the right rank itself, because Ceph's MDS forwards a snapshot request only if it has the directory in
     * its cache.
     */
    private boolean askNextRank(InFlightMdsRequest p) {
        Integer next = map.in().higher(p.searchedUpTo);
        if (next != null) {
            p.searchedUpTo = next;
            redirect(p, next);
        }
        return next != null;
    }

    private void redirect(InFlightMdsRequest p, int rank) {
        p.rank = rank;
        p.sent = false;
        advance();
    }
}
