package io.spirula.mgr.session;

import static io.spirula.common.config.MgrConf.MGR_STATS_PERIOD;
import static io.spirula.common.config.MgrConf.MGR_STATS_THRESHOLD;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.mgr.MgrClose;
import io.spirula.common.message.mgr.MgrCommand;
import io.spirula.common.message.mgr.MgrCommandReply;
import io.spirula.common.message.mgr.MgrConfigure;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.stats.DaemonReports;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the connections of daemons and clients to the active manager. Stores the daemons' reports. Passes commands to
 * the monitor in the same process, which checks the sender's caps. Ceph: DaemonServer.
 */
public final class DaemonServer implements Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(DaemonServer.class);

    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final DaemonReports reports;
    private final DaemonReportListener listener;
    private final ThrottleLedger tenants;
    private final ClientRequestQueue queue;
    private final AuthSettings auth;
    private final Uuid fsid;
    private final Clock clock;
    private final LogRateLimiter lines;
    private final int statsPeriodSeconds;
    private final int statsThreshold;
    private final SequencedSet<Connection> connections = new LinkedHashSet<>();
    private Set<Long> imagePools = Set.of();
    private Consumer<List<RbdImageIoStats>> imageLoads = loads -> {};
    private boolean active;

    /** Receives callbacks for the daemon reports that the manager must pass on to its monitor. */
    public interface DaemonReportListener {
        /** Called after an OSD's statistics have been stored. */
        void statisticsReported(PgStatsReport report);

        /** Called after a daemon of a service has registered or unregistered. */
        void serviceChanged(String service);
    }

    public DaemonServer(
            ClusterView cluster,
            LocalMonitorClient monitor,
            DaemonReports reports,
            DaemonReportListener listener,
            AuthSettings auth,
            Reactor reactor,
            Config config) {
        this.cluster = cluster;
        this.monitor = monitor;
        this.reports = reports;
        this.listener = listener;
        this.auth = auth;
        fsid = cluster.monMap().fsid();
        clock = reactor.clock();
        lines = new LogRateLimiter(clock);
        tenants = new ThrottleLedger(clock).follow(config);
        // The monitor's queue charges for commits.
        queue = new ClientRequestQueue(reactor, tenants, connections::size, () -> 0);
        statsPeriodSeconds = (int) config.get(MGR_STATS_PERIOD).toSeconds();
        statsThreshold = config.get(MGR_STATS_THRESHOLD).intValue();
    }

    /** Returns the record of the clients that the manager has throttled. */
    public ThrottleLedger tenants() {
        return tenants;
    }

    /** Applies a new OSD map to the PG map, and drops the health metrics of OSDs that are down. */
    public void follow(OsdMap map) {
        if (active) {
            reports.pgMap().follow(map, clock.steadyNow());
            // The connection of an OSD that hangs or has lost power stays open.
            reports.health().forgetIf(this::isDownOsd);
            reports.smart().retain(osd -> map.exists(osd) && !map.osd(osd).has(OsdState.DESTROYED));
        }
    }

    /** Drops the queued requests whose connections have closed. Called every few seconds. */
    public void tick() {
        queue.tick();
    }

    private boolean isDownOsd(EntityName name) {
        return name.type() == EntityType.OSD && !cluster.osdMap().isUp(OsdIdParser.of(name));
    }

    /** Sends a message to an OSD. Returns false if the OSD is not connected. */
    public boolean send(int osd, Message message) {
        Optional<Connection> to = newest(OsdIdParser.name(osd));
        to.ifPresent(connection -> connection.send(message));
        return to.isPresent();
    }

    /**
     * Returns a daemon's newest connection to the manager. A restarted daemon may have several, because the connection
     * of its earlier process can still be open.
     */
    private Optional<Connection> newest(EntityName name) {
        return connections.reversed().stream()
                .filter(c -> {
                    AuthenticatedPeer peer = c.authenticated();
                    return peer != null && peer.name().equals(name);
                })
                .findFirst();
    }

    /**
     * Asks all OSDs to count the I/O per rbd image in the given pools, and passes their counters to {@code receiver}.
     */
    public void countImages(Set<Long> pools, Consumer<List<RbdImageIoStats>> receiver) {
        imageLoads = receiver;
        if (!pools.equals(imagePools)) {
            imagePools = pools;
            connections.stream().filter(DaemonServer::isOsd).toList().forEach(this::configure);
        }
    }

    private static boolean isOsd(Connection connection) {
        AuthenticatedPeer peer = connection.authenticated();
        return peer != null && peer.name().type() == EntityType.OSD;
    }

    private void configure(Connection connection) {
        Set<Long> pools = isOsd(connection) ? imagePools : Set.of();
        connection.send(new MgrConfigure(statsPeriodSeconds, statsThreshold, RbdImageIoStats.query(pools)));
    }

    /**
     * Starts to serve daemons and clients as the active manager. Called when the monitor in the same process has become
     * the leader.
     */
    public void activate() {
        if (!active) {
            active = true;
            reports.clear();
            reports.pgMap().follow(cluster.osdMap(), clock.steadyNow());
            reports.pgMap().sample(clock.steadyNow());
        }
    }

    /**
     * Stops serving daemons and clients, because another monitor has become the leader and its manager is now the
     * active one. The daemons find that manager in the MgrMap.
     */
    public void deactivate() {
        active = false;
        reports.clear();
        List<Connection> all = List.copyOf(connections);
        connections.clear();
        all.forEach(Connection::close);
    }

    @Override
    public void reset(Connection connection) {
        connections.remove(connection);
        AuthenticatedPeer peer = connection.authenticated();
        if (peer != null) {
            reports.mdsCounters().forget(peer.globalId());
            if (connection.attachment() instanceof ServiceDaemonRegistry.DaemonName name) {
                reports.services().disconnected(name, peer.globalId());
            }
        }
        if (peer != null && newest(peer.name()).isEmpty()) {
            reports.health().forgetIf(peer.name()::equals);
            reports.configs().forget(peer.name().toString());
        }
    }

    @Override
    public void dispatch(Connection connection, Message message) {
        AuthenticatedPeer peer = connection.authenticated();
        if (peer == null || !active) {
            connection.close();
            return;
        }
        if (needsNewTicket(peer, message)) {
            connection.close(); // The peer reconnects with its present ticket, and sends its commands again.
            reset(connection);
            return;
        }
        connections.add(connection);
        MonCaps caps = peer.name().type() == EntityType.CLIENT ? monCaps(connection, peer) : MonCaps.ALL;
        if (!queue.submit(peer.name(), caps, connection, message, (m, done) -> handle(connection, peer, m, done))) {
            lines.log(peer.name(), LOG::info, () -> "closed a session of " + peer.name() + ": too many requests wait");
            connection.close();
            reset(connection);
        }
    }

    /**
     * Returns whether a message comes too late for its connection's ticket, whose key may have been replaced. The
     * reports of OSDs and metadata servers are exempt, because their health checks would vanish with each connection.
     */
    private boolean needsNewTicket(AuthenticatedPeer peer, Message message) {
        return peer.expires() != null
                && peer.expires().isBefore(clock.steadyNow())
                && (peer.name().type() == EntityType.CLIENT
                        || message instanceof MgrCommand
                        || message instanceof Command);
    }

    @Override
    public void denied(Connection connection, MessageType<?> type) {
        AuthenticatedPeer peer = connection.authenticated();
        EntityName name = peer == null ? CommandInvocation.Caller.NOBODY.name() : peer.name();
        monitor.denied(
                new CommandInvocation.Caller(name, connection.peerId(), connection.peerAddrs()), "message=" + type);
    }

    private void handle(Connection connection, AuthenticatedPeer peer, Message message, Runnable done) {
        if (!(message instanceof MgrCommand || message instanceof Command)) {
            done.run();
        }
        switch (message) {
            case MgrOpen m -> {
                reports.mdsCounters().forget(peer.globalId());
                register(connection, peer, m);
                queue.chargeRecords(peer.name(), 1);
                reports.configs().reported(peer.name().toString(), m.config());
                configure(connection);
            }
            case MgrClose m -> {
                reports.services()
                        .unregister(
                                new ServiceDaemonRegistry.DaemonName(m.serviceName(), m.daemonName()), peer.globalId());
                listener.serviceChanged(m.serviceName());
                connection.send(m); // The daemon waits for this.
            }
            case MgrReport m -> {
                serviceReport(connection, peer, m);
                boolean counts = peer.name().type() != EntityType.CLIENT && !isDownOsd(peer.name());
                reports.health().apply(peer.name(), counts ? m.healthMetrics() : List.of());
                if (isOsd(connection)) {
                    imageLoads.accept(RbdImageIoStats.reported(m));
                    int osd = OsdIdParser.of(peer.name());
                    if (m.daemonStatus() != null && cluster.osdMap().exists(osd)) {
                        reports.smart().apply(osd, m.daemonStatus());
                    }
                } else if (peer.name().type() == EntityType.MDS) {
                    reports.mdsCounters().apply(peer.globalId(), m, clock.nanoTime());
                }
                reports.configs().reported(peer.name().toString(), m.config());
            }
            case PgStatsReport m -> stats(peer, m);
            case MgrCommand m ->
                run(connection, peer, m, done, o -> new MgrCommandReply(m.tid(), o.result(), o.text(), o.output()));
            case Command m ->
                run(connection, peer, m, done, o -> new CommandReply(m.tid(), o.result(), o.text(), o.output()));
            default -> LOG.debug("{} sends {}, which is not for a manager", peer.name(), message.type());
        }
    }

    private void register(Connection connection, AuthenticatedPeer peer, MgrOpen m) {
        MgrOpen.Service service = m.service();
        if (service == null || peer.name().type() != EntityType.CLIENT) {
            return;
        }
        MonCaps caps = monCaps(connection, peer);
        if (m.serviceName().equals(ServiceDaemonRegistry.GATEWAYS)
                && !caps.hasGatewayProfile()
                && !caps.allows("osd", "w")) {
            lines.log(peer.name(), LOG::warn, () -> peer.name() + " needs mon 'profile rgw' to register as a gateway");
            denied(connection, m.type());
            return;
        }
        var name = new ServiceDaemonRegistry.DaemonName(m.serviceName(), m.daemonName());
        if (reports.services()
                .register(
                        name,
                        peer.name(),
                        peer.globalId(),
                        connection.peerAddrs().front(),
                        service.metadata(),
                        service.status())) {
            connection.attach(name);
            listener.serviceChanged(m.serviceName());
        } else {
            lines.log(
                    peer.name(),
                    LOG::warn,
                    () -> peer.name() + " is not added to the service map: it is full, or the name is taken");
        }
    }

    private void serviceReport(Connection connection, AuthenticatedPeer peer, MgrReport m) {
        if (connection.attachment() instanceof ServiceDaemonRegistry.DaemonName name
                && !reports.services().reported(name, peer.globalId(), m.daemonStatus())) {
            // The daemon was silent for too long. It registers again on a new connection.
            connection.close();
            reset(connection);
        }
    }

    private void stats(AuthenticatedPeer peer, PgStatsReport m) {
        int osd = OsdIdParser.of(peer.name());
        if (osd < 0 || !m.fsid().equals(fsid)) {
            return;
        }
        reports.pgMap().apply(osd, m, cluster.osdMap());
        reports.pgMap().sample(clock.steadyNow());
        listener.statisticsReported(m);
    }

    private void run(
            Connection connection,
            AuthenticatedPeer peer,
            Message command,
            Runnable done,
            Function<CommandHandlerResult, Message> reply) {
        var client = new MgrToMonInterface.CommandSender(
                peer, connection.peerId(), connection.peerAddrs(), connection.socketAddr());
        monitor.clientCommand(client, command, outcome -> {
            done.run();
            connection.send(reply.apply(outcome));
        });
    }

    private MonCaps monCaps(Connection connection, AuthenticatedPeer peer) {
        EntityAuth key = cluster.state().keys().get(peer.name());
        return needsNoKey(peer)
                ? MonCaps.ALL
                : MonCaps.of(
                        key == null ? "" : key.caps().getOrDefault("mon", ""),
                        peer.name(),
                        connection.socketAddr().ip());
    }

    private boolean needsNoKey(AuthenticatedPeer peer) {
        return peer.name().type() == EntityType.MON || auth.serviceMethods().contains(AuthMethod.NONE);
    }
}
