package io.spirula.mon;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.auth.caps.MgrCaps;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Ping;
import io.spirula.common.message.mon.Auth;
import io.spirula.common.message.mon.AuthReply;
import io.spirula.common.message.mon.GetConfig;
import io.spirula.common.message.mon.GetPoolStats;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsLoadTargets;
import io.spirula.common.message.mon.MonClock;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonGetMap;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.message.mon.MonGetPurgedSnaps;
import io.spirula.common.message.mon.MonGetVersion;
import io.spirula.common.message.mon.MonGetVersionReply;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.quorum.Forward;
import io.spirula.common.message.quorum.MonFeatures;
import io.spirula.common.message.quorum.Route;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsBeaconHandler;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.pool.PoolRequestHandler;
import io.spirula.mon.quorum.PeerMonitorConnections;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the messages that arrive at a monitor, and passes each to the service that it concerns. Reads are answered
 * immediately from committed data. Changes are answered after they have been committed. Ceph: Monitor::dispatch_op.
 */
public final class Monitor implements Dispatcher {
    private static final int MAX_WAITING = 10_000;

    /**
     * The maximum size of a command's input. A forwarded command must fit into the front segment of a message between
     * monitors.
     */
    private static final int INPUT_BYTES_MAX = 32 << 20;

    /** The maximum size of a command's output, which may pass through such a message, too. */
    private static final int OUTPUT_BYTES_MAX = 62 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);

    private final PaxosServices services;
    private final HealthService health;
    private final MonSessionMap sessions;
    private final PaxosProposalQueue proposals;
    private final PaxosDriver paxos;
    private final MonAuthServer authServer;
    private final CommandRunner commands;
    private final CommandTable own;
    private final OsdMessageHandler osdReports;
    private final PoolRequestHandler poolRequests;
    private final MdsBeaconHandler mdsBeacons;
    private final PeerMonitorDispatcher peers;
    private final RoutedRequests requests;
    private final MonOpTracker ops;
    private final LogRateLimiter lines;
    private final SubscriptionHandler subscriptions;
    private final ArrayDeque<RequestAwaitingQuorum> waiting = new ArrayDeque<>();

    private long quorumsLeft;

    /** A request that arrived while there was no quorum. */
    private record RequestAwaitingQuorum(MonSession session, Message message, MonOpTracker.Op op) {}

    /** The handlers of the requests other than commands that need the leader. */
    public record LeaderRequestHandlers(
            OsdMessageHandler osds, PoolRequestHandler pools, MdsBeaconHandler mdsBeacons) {}

    /**
     * Creates the dispatcher of a monitor.
     *
     * @param own the commands that are addressed to this particular monitor
     */
    public Monitor(
            PaxosServices services,
            HealthService health,
            MonSessionMap sessions,
            PaxosProposalQueue proposals,
            PaxosDriver paxos,
            MonAuthServer authServer,
            CommandRunner commands,
            CommandTable own,
            LeaderRequestHandlers handlers,
            PeerMonitorDispatcher peers,
            MonOpTracker ops,
            Clock clock) {
        lines = new LogRateLimiter(clock);
        subscriptions = new SubscriptionHandler(services, sessions, commands, clock, this::drop);
        this.services = services;
        this.health = health;
        this.sessions = sessions;
        this.proposals = proposals;
        this.paxos = paxos;
        this.authServer = authServer;
        this.commands = commands;
        this.own = own;
        osdReports = handlers.osds();
        poolRequests = handlers.pools();
        mdsBeacons = handlers.mdsBeacons();
        this.peers = peers;
        this.ops = ops;
        requests = new RoutedRequests(
                this::lead,
                peers.peers()::send,
                services.osdmap().sender()::sendIncrements,
                ops,
                commands.queue(),
                clock);
    }

    @Override
    public void accepted(Connection connection) {
        if (connection.peerType() == EntityType.MON) {
            peers.accepted(connection);
            return;
        }
        AuthenticatedPeer peer = connection.authenticated();
        if (peer == null || !peers.isInQuorum()) {
            connection.close(); // The client then connects to another monitor.
            return;
        }
        MonCaps caps = MonCaps.of(
                AuthCaps.decode(peer.caps()),
                peer.name(),
                connection.socketAddr().ip());
        MonSession session = new MonSession(connection, peer, caps);
        if (isOutdated(session)) { // A peer can delay the end of its handshake until after a change of its key.
            connection.close();
            return;
        }
        connection.attach(session);
        sessions.add(session);
    }

    @Override
    public void reset(Connection connection) {
        if (connection.attachment() instanceof MonSession session) {
            sessions.remove(session);
            requests.sessionGone(session);
            connection.attach(null);
        }
    }

    @Override
    public void refused(Connection connection) {
        peers.membership().refused(connection);
    }

    @Override
    public void remoteReset(Connection connection) {
        if (connection.peerType() == EntityType.MON) {
            peers.membership().restarted(connection);
        } else {
            reset(connection);
        }
    }

    @Override
    public void dispatch(Connection connection, Message message) {
        if (connection.peerType() == EntityType.MON) {
            fromMonitor(connection, message);
            return;
        }
        MonSession session = session(connection);
        if (session == null) {
            LOG.info(
                    "closed the connection of {}, which sent {} without a session",
                    connection.peerAddrs(),
                    message.type());
            connection.close();
            return;
        }
        if (isOutdated(session)) {
            drop(session); // Otherwise a rotated key could read the new secret until the next tick.
        } else if (!commands.queue()
                .submit(session.name(), session.caps(), connection, message, (m, done) -> begin(session, m, done))) {
            drop(session, "too many of its requests are waiting");
        }
    }

    @Override
    public void denied(Connection connection, MessageType<?> type) {
        commands.denied(connection, type);
    }

    private void begin(MonSession session, Message message, Runnable done) {
        MonOpTracker.Op op = ops.begin(session.connection().peerId(), session.addrs(), message);
        op.whenFinished(done);
        if (peers.isInQuorum()) {
            serve(session, message, op);
        } else if (waiting.size() < MAX_WAITING) {
            op.mark("wait_for_quorum");
            waiting.add(new RequestAwaitingQuorum(session, message, op));
        } else {
            ops.finished(op);
            drop(session);
        }
    }

    /**
     * Called when a quorum has formed. Handles the requests that arrived in the meantime, and sends all unanswered ones
     * to the new leader.
     */
    public void quorum(int epoch, int leader, boolean ourselves, MonFeatures ofLeader) {
        sessions.listClientsSoon();
        requests.leaderIs(epoch, leader, ourselves, ofLeader);
        for (RequestAwaitingQuorum w = waiting.poll(); w != null; w = waiting.poll()) {
            if (w.session.connection().isClosed()) {
                ops.finished(w.op);
            } else {
                serve(w.session, w.message, w.op);
            }
        }
    }

    public void noQuorum() {
        quorumsLeft++;
        requests.leaderLost();
    }

    public void tick() {
        sessions.listClientsSoon();
        requests.tick();
        poolRequests.tick();
        if (peers.isInQuorum()) {
            sessions.subscribers("osdmap", services.osdmap().sender()::sendMaps);
            sessions.subscribers(MonClock.SUBSCRIPTION, subscriptions::sendTime);
        }
        commands.queue().tick();
        sessions.all().stream().filter(this::isOutdated).forEach(this::drop);
    }

    private boolean isOutdated(MonSession session) {
        return session.isOutdated(services.auth().keyServer().findAllowed(session.name()));
    }

    /** Closes all sessions after a long time without a quorum, so that clients try other monitors. */
    public void dropSessions() {
        waiting.forEach(w -> ops.finished(w.op));
        waiting.clear();
        sessions.all().forEach(this::drop);
    }

    private void drop(MonSession session, String why) {
        lines.log(session.name(), LOG::info, () -> "closed a session of " + session.name() + ": " + why);
        drop(session);
    }

    private void drop(MonSession session) {
        Connection connection = session.connection();
        connection.close();
        reset(connection);
    }

    /** Handles a request from a client of this monitor. */
    private void serve(MonSession session, Message message, MonOpTracker.Op op) {
        op.mark("mon:_ms_dispatch");
        switch (message) {
            case MonGetVersion m -> whenReadable(session, op, () -> version(session, m));
            case MonGetOsdMap m ->
                whenReadable(session, op, () -> commands.queue().runFor(session.name(), () -> sendOsdMaps(session, m)));
            case Command m ->
                tell(session, m, o -> {
                    ops.finished(op);
                    session.send(new CommandReply(m.tid(), o.result(), o.text(), o.output()));
                });
            case MonCommand m
            when m.input().size() > INPUT_BYTES_MAX -> {
                ops.finished(op);
                session.send(answer(m, CommandHandlerResult.refused(Errno.EFBIG, "the input has more than 32 MiB")));
            }
            case MonCommand m when commands.isLocal(m.command()) -> command(session, m, op);
            default -> {
                if (serveLocally(session, message)) {
                    ops.finished(op);
                } else if (!requests.submit(session, message, op)) {
                    ops.finished(op);
                    drop(session);
                }
            }
        }
    }

    private void whenReadable(MonSession session, MonOpTracker.Op op, Runnable work) {
        boolean queued = proposals.whenReadable(session.name(), () -> {
            work.run();
            ops.finished(op);
        });
        if (!queued) {
            ops.finished(op);
        }
    }

    /**
     * Answers requests that need no leader, such as map reads. Returns false if the request must be forwarded to the
     * leader.
     */
    private boolean serveLocally(MonSession session, Message message) {
        switch (message) {
            case MonSubscribe m -> subscriptions.subscribe(session, m);
            case MonGetMap m ->
                session.send(new MonMapMessage(services.monmap().map().encoded()));
            case MonGetPurgedSnaps m -> sendPurgedSnaps(session, m);
            case Auth m -> renew(session, m);
            case GetConfig m -> services.options().send(session);
            case MonClock m -> subscriptions.timeDiffers(session, m);
            case Ping m -> pong(session);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Handles, on the leader, a request from any monitor's client. */
    private void lead(MonSession session, Message message) {
        switch (message) {
            case MonCommand m -> runAsLeader(session, m);
            case LogMessage m -> log(session, m);
            case Statfs m when permits(session, m, "pg", "r") -> poolRequests.statfs(session, m);
            case Statfs m -> session.finished();
            case GetPoolStats m when permits(session, m, "pg", "r") -> poolRequests.poolStats(session, m);
            case GetPoolStats m -> session.finished();
            case PoolOp m -> {
                commands.queue().chargeRecords(session.name(), 1);
                commands.queue().chargeCommit(session.name());
                poolRequests.poolOp(session, m);
            }
            case RemoveSnaps m when PoolRequestHandler.mayRemoveSnaps(session) -> poolRequests.removeSnaps(session, m);
            case RemoveSnaps m -> deny(session, m);
            case MdsBeacon m when MdsBeaconHandler.isDaemon(session, m.gid()) -> mdsBeacons.received(session, m);
            case MdsBeacon m -> deny(session, m);
            case MdsLoadTargets m when MdsBeaconHandler.isDaemon(session, m.gid()) -> mdsBeacons.received(session, m);
            case MdsLoadTargets m -> deny(session, m);
            default -> {
                if (!osdReports.dispatch(session, message, () -> deny(session, message))) {
                    LOG.debug("ignored a message of {}: monitors do not handle {}", session.name(), message.type());
                    session.finished();
                }
            }
        }
    }

    /**
     * Runs a command on the leader. Drops the reply if the quorum has ended meanwhile, because the command is then
     * resent to the new leader.
     */
    private void runAsLeader(MonSession session, MonCommand m) {
        long began = quorumsLeft;
        run(session, m, o -> {
            if (began == quorumsLeft) {
                session.send(answer(m, o));
            }
        });
    }

    private void command(MonSession session, MonCommand m, MonOpTracker.Op op) {
        op.mark("mon:dispatch_op");
        run(session, m, o -> {
            ops.finished(op);
            session.send(answer(m, o));
        });
    }

    private MonCommandAck answer(MonCommand m, CommandHandlerResult o) {
        if (o.output().size() > OUTPUT_BYTES_MAX) {
            return answer(m, CommandHandlerResult.refused(Errno.EFBIG, "the output has more than 62 MiB"));
        }
        return new MonCommandAck(m.tid(), paxos.lastCommitted(), o.result(), o.text(), m.command(), o.output());
    }

    /**
     * Handles a message from another monitor. Election, Paxos and probe messages go to {@link PeerMonitorDispatcher}.
     */
    private void fromMonitor(Connection connection, Message message) {
        if (!PeerMonitorConnections.isMonitor(connection)) {
            denied(connection, message.type());
            connection.close();
            return;
        }
        switch (message) {
            case LogMessage m -> log(m, connection::send);
            case Forward m -> requests.received(connection, m);
            case Route m -> requests.received(m);
            default -> peers.dispatch(connection, message);
        }
    }

    /**
     * Adds entries to the cluster log, on the leader. Acknowledges them after they have been committed. Returns false,
     * and drops them, if too many requests are waiting or another monitor leads.
     */
    public boolean log(LogMessage m, Consumer<LogAck> acknowledge) {
        return proposals.whenWriteable(() -> {
            LogAck ack = services.log().take(m);
            proposals.whenCommitted(() -> acknowledge.accept(ack));
        });
    }

    /** Returns the session of a connection. Creates it if the messenger has not announced the connection yet. */
    private @Nullable MonSession session(Connection connection) {
        if (!(connection.attachment() instanceof MonSession) && connection.authenticated() != null) {
            accepted(connection);
        }
        return connection.attachment() instanceof MonSession s ? s : null;
    }

    /** Replies to {@code ceph ping} with this monitor's health and state as JSON. */
    private void pong(MonSession session) {
        String state = "{\"health\":{\"status\":\""
                + health.status() + "\"},\"mon_status\":{\"state\":\""
                + peers.membership().state() + "\"}}";
        session.send(new Ping(new Encoder().string(state).toBytes()));
    }

    /**
     * Returns whether a session has the mon cap that a message requires. A denial gets no reply, only an audit log
     * entry.
     */
    private boolean permits(MonSession session, Message m, String service, String permission) {
        boolean permitted = session.caps().allows(service, permission);
        if (!permitted) {
            commands.denied(session.caller(), "message=" + m.type());
        }
        return permitted;
    }

    private void deny(MonSession session, Message m) {
        commands.denied(session.caller(), "message=" + m.type());
        session.finished();
    }

    private void sendPurgedSnaps(MonSession session, MonGetPurgedSnaps m) {
        if (permits(session, m, "osd", "r")) {
            session.send(services.osdmap().purgedSnaps(m));
        }
    }

    private void sendOsdMaps(MonSession session, MonGetOsdMap m) {
        if (permits(session, m, "osd", "r")) {
            session.send(services.osdmap()
                    .sender()
                    .maps(m.fullFirst(), m.fullLast(), m.incrementalFirst(), m.incrementalLast()));
        }
    }

    private void run(MonSession session, MonCommand m, Consumer<CommandHandlerResult> reply) {
        commands.run(
                m.command(),
                m.input(),
                permit(session, CapsCommandAuthorizer.CommandRecipient.MONITORS),
                session.caller(),
                reply);
    }

    private CommandAuthorizer permit(MonSession session, CapsCommandAuthorizer.CommandRecipient destination) {
        MgrCaps mgr = session.caps().managesKeys()
                ? MgrCaps.ALL
                : MgrCaps.of(
                        services.auth().caps(session.name(), "mgr"),
                        session.connection().socketAddr().ip());
        return new CapsCommandAuthorizer(destination, session.caps(), mgr);
    }

    /**
     * Runs a command that is addressed to this particular monitor ({@code ceph tell}). It requires all permissions for
     * the monitors.
     */
    private void tell(MonSession session, Command m, Consumer<CommandHandlerResult> reply) {
        CommandInvocation call = CommandInvocation.parse(m.command(), m.input(), session.caller(), reply);
        if (call == null) {
            return;
        }
        commands.tell(own, call, permit(session, CapsCommandAuthorizer.CommandRecipient.MONITOR_PROCESS), reply);
    }

    private void renew(MonSession session, Auth m) {
        MonAuthServer.RenewalReply reply = authServer.renew(session.peer(), m.payload());
        session.send(new AuthReply(m.protocol(), reply.result(), session.peer().globalId(), reply.payload(), ""));
    }

    private void log(MonSession session, LogMessage m) {
        if (!permits(session, m, "log", "w")) {
            session.finished();
            return;
        }
        commands.queue().chargeRecords(session.name(), m.entries().size());
        if (!log(LogService.attributed(m, session), session::send)) {
            session.finished();
        }
    }

    private void version(MonSession session, MonGetVersion m) {
        if (!permits(session, m, "mon", "r")) {
            return;
        }
        PaxosService service = switch (m.what()) {
            case "osdmap" -> services.osdmap();
            case "monmap" -> services.monmap();
            case "mgrmap" -> services.mgrmap();
            case "mdsmap", "fsmap" -> services.mdsmap();
            default -> null;
        };
        session.send(
                service == null
                        ? new MonGetVersionReply(m.handle(), 0, 0)
                        : new MonGetVersionReply(m.handle(), service.version(), service.firstCommitted()));
    }
}
