package io.spirula.mon;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.mon.FsMapUserMessage;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsLoadTargets;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.message.quorum.Forward;
import io.spirula.common.message.quorum.MonFeatures;
import io.spirula.common.message.quorum.Route;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.mon.session.ForwardedConnection;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSession;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of this monitor's clients that need the leader. They are forwarded to it, and sent again to
 * the next one if the leader changes. The leader treats its own clients' requests in the same way. As in Ceph, a
 * request whose reply was lost may therefore run twice. Ceph: routed_requests, MForward, MRoute.
 */
final class RoutedRequests {
    private static final int MAX_REQUESTS = 100_000;
    /** The age at which an unanswered request is dropped, because its sender has presumably timed out. */
    private static final Duration OLDEST = Duration.ofMinutes(10);

    private record UnansweredRequest(MonSession session, Message message, MonOpTracker.Op op) {}

    /** Handles a request on the leader. */
    private final BiConsumer<MonSession, Message> leader;

    private final BiConsumer<Integer, Message> peers;
    /** Sends OSD maps to a session, starting at an epoch. */
    private final BiConsumer<MonSession, Integer> mapsFrom;

    private final MonOpTracker ops;
    private final ClientRequestQueue queue;
    private final Clock clock;
    private final SortedMap<Long, UnansweredRequest> requests = new TreeMap<>();
    /** The unanswered requests that peons have forwarded. The peons forward them again to the next leader. */
    private final Set<MonOpTracker.Op> forwardedByPeons = new LinkedHashSet<>();

    private long lastTid;
    private int epoch;
    private int leads = -1;
    private boolean weLead;
    private MonFeatures ofLeader = MonFeatures.NONE;

    RoutedRequests(
            BiConsumer<MonSession, Message> leader,
            BiConsumer<Integer, Message> peers,
            BiConsumer<MonSession, Integer> mapsFrom,
            MonOpTracker ops,
            ClientRequestQueue queue,
            Clock clock) {
        this.queue = queue;
        this.ops = ops;
        this.leader = leader;
        this.peers = peers;
        this.mapsFrom = mapsFrom;
        this.clock = clock;
    }

    /** Sends a request to the leader as soon as there is one. Returns false if too many requests are waiting. */
    boolean submit(MonSession session, Message message, MonOpTracker.Op op) {
        if (requests.size() >= MAX_REQUESTS) {
            return false;
        }
        long tid = ++lastTid;
        UnansweredRequest request = new UnansweredRequest(session, message, op);
        requests.put(tid, request);
        dispatch(tid, request);
        return true;
    }

    private void dispatch(long tid, UnansweredRequest r) {
        Connection c = r.session.connection();
        if (weLead) {
            r.op.mark("mon:dispatch_op");
            ForwardedConnection proxy = new ForwardedConnection(
                    r.session.peer(),
                    c.peerId(),
                    c.peerAddrs(),
                    c.socketAddr(),
                    c.peerFeatures(),
                    m -> answered(tid, m));
            leader.accept(new MonSession(proxy, r.session.peer(), r.session.caps()), r.message);
        } else if (leads >= 0 && leaderKnows(r.message)) {
            r.op.forwarded();
            AuthenticatedPeer peer = r.session.peer();
            peers.accept(
                    leads,
                    new Forward(
                            tid,
                            epoch,
                            c.peerId(),
                            c.peerAddrs(),
                            c.socketAddr(),
                            peer.name(),
                            peer.globalId(),
                            c.peerFeatures(),
                            peer.caps(),
                            r.message.type().encode(r.message)));
        }
    }

    /**
     * Returns whether the current leader can decode a request. A leader from a release without CephFS support cannot
     * decode MDS messages. Such a request waits for another leader: forwarding it would break the connection and cause
     * an election, again and again.
     */
    private boolean leaderKnows(Message m) {
        boolean isForFileSystems = m instanceof MdsBeacon
                || m instanceof MdsLoadTargets
                || m instanceof RemoveSnaps
                || m instanceof FsMapUserMessage
                || m.getClass().getPackage().equals(ClientRequest.class.getPackage());
        return !isForFileSystems || (ofLeader.bits() & MonFeatures.FILE_SYSTEMS) != 0;
    }

    private @Nullable UnansweredRequest removed(long tid) {
        UnansweredRequest r = requests.remove(tid);
        if (r != null) {
            ops.finished(r.op);
        }
        return r;
    }

    private void answered(long tid, @Nullable Message answer) {
        UnansweredRequest r = removed(tid);
        if (r == null || answer == null) {
            return;
        }
        if (answer instanceof OsdMapMessage maps) {
            mapsFrom.accept(r.session, firstEpoch(maps));
        } else {
            r.session.send(answer);
        }
    }

    private static int firstEpoch(OsdMapMessage maps) {
        return Stream.concat(maps.incrementals().keySet().stream(), maps.fulls().keySet().stream())
                .min(Integer::compare)
                .orElse(0);
    }

    /** Handles the leader's reply to a forwarded request. */
    void received(Route m) {
        UnansweredRequest r = removed(m.routeTid());
        if (r == null) {
            return;
        }
        if (m.sendOsdMapFirst() != 0) {
            mapsFrom.accept(r.session, m.sendOsdMapFirst());
        }
        Payload payload = m.message();
        if (payload != null) {
            r.session.send(DaemonMessages.REGISTRY.decode(payload));
        }
    }

    /**
     * Handles a request that a peon has forwarded. Drops the request if there has been an election since it was
     * forwarded, or if this monitor is not the leader. The peon resends it to the current leader in that case.
     */
    void received(Connection from, Forward m) {
        if (!weLead || m.epoch() != epoch) {
            return;
        }

        Message message;
        try {
            message = DaemonMessages.REGISTRY.decodeFrom(m.client().type(), m.message());
        } catch (MalformedInput e) {
            // The peon runs another release. Its client must not be able to end the session between the monitors.
            from.send(route(m.routeTid(), null));
            return;
        }
        AuthenticatedPeer peer = new AuthenticatedPeer(m.name(), m.globalId(), m.caps());
        MonCaps caps =
                MonCaps.of(AuthCaps.decode(m.caps()), m.name(), m.socketAddr().ip());
        long tid = m.routeTid();
        int forwardedIn = epoch;
        ForwardedConnection client = new ForwardedConnection(
                peer,
                m.client(),
                m.clientAddrs(),
                m.socketAddr(),
                m.features(),
                answer -> from.send(route(tid, answer)));
        boolean queued = queue.submit(m.name(), caps, client, message, (request, done) -> {
            if (weLead && epoch == forwardedIn) {
                lead(client, caps, request, done);
            } else {
                done.run();
            }
        });
        if (!queued) {
            client.answer().accept(null);
        }
    }

    private void lead(ForwardedConnection client, MonCaps caps, Message message, Runnable done) {
        MonOpTracker.Op op = ops.begin(client.peerId(), client.peerAddrs(), message);
        op.whenFinished(done);
        op.mark("mon:dispatch_op");
        forwardedByPeons.add(op);
        ForwardedConnection proxy = new ForwardedConnection(
                client.authenticated(),
                client.peerId(),
                client.peerAddrs(),
                client.socketAddr(),
                client.peerFeatures(),
                answer -> {
                    forwardedByPeons.remove(op);
                    ops.finished(op);
                    client.answer().accept(answer);
                });
        leader.accept(new MonSession(proxy, client.authenticated(), caps), message);
    }

    private static Route route(long tid, @Nullable Message answer) {
        if (answer instanceof OsdMapMessage maps) {
            return new Route(tid, null, firstEpoch(maps));
        }
        return new Route(tid, answer == null ? null : answer.type().encode(answer), 0);
    }

    /** Sends all unanswered requests to a new leader. */
    void leaderIs(int electionEpoch, int rank, boolean ourselves, MonFeatures features) {
        ofLeader = features;
        epoch = electionEpoch;
        leads = rank;
        weLead = ourselves;
        for (long tid : List.copyOf(requests.keySet())) {
            UnansweredRequest request = requests.get(tid);
            if (request != null) {
                dispatch(tid, request);
            }
        }
    }

    /**
     * Called when the quorum ends. Keeps the local clients' requests for the next leader, and drops the requests that
     * peons forwarded.
     */
    void leaderLost() {
        leads = -1;
        weLead = false;
        forwardedByPeons.forEach(ops::finished);
        forwardedByPeons.clear();
    }

    void sessionGone(MonSession session) {
        requests.values().removeIf(r -> finishIf(r.session == session, r.op));
    }

    void tick() {
        requests.values().removeIf(r -> finishIf(isOld(r.op), r.op));
        forwardedByPeons.removeIf(op -> finishIf(isOld(op), op));
    }

    private boolean isOld(MonOpTracker.Op op) {
        return clock.nanoTime() - op.timeline().startNanos() > OLDEST.toNanos();
    }

    /**
     * Ends the op tracker's record of a request if the request is being dropped. Returns {@code dropped}, so that it
     * can be used in a removal predicate.
     */
    private boolean finishIf(boolean dropped, MonOpTracker.Op op) {
        if (dropped) {
            ops.finished(op);
        }
        return dropped;
    }
}
