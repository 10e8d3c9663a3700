package io.spirula.osd.daemon;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.Command;
import io.spirula.common.message.CommandReply;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.mgr.MgrConfigure;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.op.OsdBackoff;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.message.osd.OsdPing;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.common.message.pg.OsdForceRecovery;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdScrub2;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.osd.client.CephxTicketExpiry;
import io.spirula.osd.pg.ScrubScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes an OSD's messages to their handlers. The messenger has checked that their senders may send them. */
record OsdDispatcher(
        OsdCore core,
        OsdPgHost host,
        ScrubScheduler scrubs,
        HeartbeatService peers,
        OsdCommands commands,
        OsdBootSequence boot,
        OsdShutdown shutdown,
        PeerSessionResetHandler sessions,
        OsdMapBatcher maps) {
    private static final Logger LOG = LoggerFactory.getLogger(OsdDispatcher.class);

    /** Sets the dispatchers of the OSD's messengers. */
    void attach(OsdNetwork network) {
        network.clients().setDispatcher(clients());
        network.cluster().setDispatcher(cluster());
        network.heartbeatFront().setDispatcher(heartbeats());
        network.heartbeatBack().setDispatcher(heartbeats());
        network.heartbeatClient().setDispatcher(heartbeats());
    }

    /** A dispatcher that records forbidden messages in the audit log. */
    private abstract class AuditingDispatcher implements Dispatcher {
        @Override
        public void denied(Connection connection, MessageType<?> type) {
            host.audit().denied(connection, type);
        }
    }

    private Dispatcher clients() {
        CephxTicketExpiry tickets = new CephxTicketExpiry(core.reactor, core.monitors::hasSession, host.pgs::closed);
        return new AuditingDispatcher() {
            @Override
            public void dispatch(Connection connection, Message message) {
                if (message instanceof OsdOp op) {
                    if (boot.isStopping()) {
                        return; // this OSD has announced that it stops serving, so another one may be serving by now
                    }
                    host.shareMap(connection, op.epoch());
                    host.pgs.handle(connection, op);
                } else if (message instanceof OsdBackoff backoff) {
                    guarded(connection, () -> host.pgs.handle(connection, backoff));
                } else if (!core.monitors.dispatch(connection, message)) {
                    guarded(connection, () -> other(connection, message));
                }
                if (connection.isClosed()) { // The messenger does not report a connection that a handler has closed.
                    tickets.forget(connection);
                    host.pgs.closed(connection);
                }
            }

            @Override
            public void connected(Connection connection) {
                core.monitors.connected(connection);
            }

            @Override
            public void accepted(Connection connection) {
                tickets.accepted(connection);
            }

            @Override
            public void reset(Connection connection) {
                tickets.forget(connection);
                if (!core.monitors.reset(connection)) {
                    host.reports.reset(connection);
                    host.pgs.closed(connection);
                }
            }

            @Override
            public void refused(Connection connection) {
                if (!core.monitors.refused(connection)) {
                    host.reports.reset(connection);
                }
            }
        };
    }

    private void other(Connection connection, Message message) {
        switch (message) {
            case Command m -> run(connection, m);
            case LogAck m -> core.clusterLog.acknowledged(m);
            case OsdMapMessage m -> {
                if (connection.peerId().type() == EntityType.MON) {
                    core.maps.requireSameCluster(m.fsid());
                }
                takeMaps(m);
            }
            case OsdPgCreate2 m -> {
                host.pgs.create(connection, m);
                core.monitors.got("osd_pg_creates", m.epoch());
            }
            case MgrMapMessage m -> {
                MgrMap map = MgrMap.CODEC.fromBytes(m.map());
                core.monitors.got("mgrmap", map.epoch());
                host.reports.managerIs(map);
            }
            case MgrConfigure m -> host.reports.configure(connection, m);
            case OsdMarkMeDown m when connection.peerType() == EntityType.MON -> shutdown.end();
            case OsdMarkMeDown m -> host.audit().denied(connection, m.type());
            case OsdScrub2 m -> scrubs.request(m);
            case OsdForceRecovery m -> host.pgs.force(m);
            default -> LOG.debug("ignoring {} from {}", message.type(), connection.peerId());
        }
    }

    private void takeMaps(OsdMapMessage message) {
        host.metrics.maps(message, core.map().epoch());
        maps.add(message);
    }

    private void run(Connection connection, Command command) {
        if (host.capsOf(connection).allowsAll()) {
            commands.answer(command, caller(connection), connection::send);
        } else {
            host.audit().denied(connection, () -> "a command");
            connection.send(new CommandReply(command.tid(), -Errno.EACCES, "", Bytes.EMPTY));
        }
    }

    private static CommandInvocation.Caller caller(Connection connection) {
        AuthenticatedPeer peer = connection.authenticated();
        return new CommandInvocation.Caller(
                peer == null ? CommandInvocation.Caller.NOBODY.name() : peer.name(),
                connection.peerId(),
                connection.peerAddrs());
    }

    private Dispatcher cluster() {
        return new AuditingDispatcher() {
            @Override
            public void dispatch(Connection connection, Message message) {
                if (core.peers.hasLostSession(connection.peerAddrs()) && !(message instanceof OsdMapMessage)) {
                    return;
                }
                peers.heardFrom((int) connection.peerId().number());
                guarded(connection, () -> fromOsd(connection, message));
                if (connection.isClosed()) {
                    sessions.closedByError(connection.peerAddrs());
                }
                if (host.pgs.needsMapSoon()) {
                    maps.endPause();
                }
            }

            @Override
            public void reset(Connection connection) {
                sessions.closedByError(connection.peerAddrs());
            }

            @Override
            public void remoteReset(Connection connection) {
                sessions.lostByPeer(connection);
            }

            @Override
            public void refused(Connection connection) {
                peers.refused(connection.peerAddrs());
            }
        };
    }

    private void fromOsd(Connection connection, Message message) {
        if (connection.peerType() != EntityType.OSD) {
            host.audit().denied(connection, message.type());
            close(connection, message.type() + " on the network for OSDs");
        } else if (message instanceof OsdMapMessage m) {
            takeMaps(m);
        } else if (message instanceof OsdSpace space) {
            host.space().announced((int) connection.peerId().number(), space);
        } else if (message instanceof OsdOpReply reply) {
            host.reads.answered(reply);
        } else if (message instanceof OsdOp read) {
            if (!boot.isStopping()) {
                host.pgs.handle(connection, read);
            }
        } else if (!host.pgs.dispatch((int) connection.peerId().number(), connection, message)) {
            LOG.debug("ignoring {} from {}", message.type(), connection.peerId());
        }
    }

    private Dispatcher heartbeats() {
        return new AuditingDispatcher() {
            @Override
            public void dispatch(Connection connection, Message message) {
                if (message instanceof OsdPing ping) {
                    peers.handle(connection, ping);
                }
            }

            @Override
            public void reset(Connection connection) {
                peers.reset(connection);
            }

            @Override
            public void refused(Connection connection) {
                peers.refused(connection.peerAddrs());
            }
        };
    }

    /** Runs the handler of a received message, and closes the connection if the handler finds the message malformed. */
    private void guarded(Connection connection, Runnable task) {
        try {
            task.run();
        } catch (MalformedInput e) {
            close(connection, String.valueOf(e.getMessage()));
        }
    }

    private void close(Connection connection, String reason) {
        host.logLimit()
                .log(
                        connection.socketAddr().host(),
                        LOG::warn,
                        () -> "closed the connection to " + connection + ": " + reason);
        connection.close();
    }
}
