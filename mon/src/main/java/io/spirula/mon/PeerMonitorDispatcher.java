package io.spirula.mon;

import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.quorum.MonElection;
import io.spirula.common.message.quorum.MonGlobalId;
import io.spirula.common.message.quorum.MonHealthChecks;
import io.spirula.common.message.quorum.MonJoin;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.message.quorum.MonPing;
import io.spirula.common.message.quorum.MonProbe;
import io.spirula.common.message.quorum.MonScrub;
import io.spirula.common.message.quorum.MonSync;
import io.spirula.common.message.quorum.TimeCheck2;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.msgr.Connection;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.health.DaemonSessionHealth;
import io.spirula.mon.health.MonDiskHealth;
import io.spirula.mon.log.LogService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.PeerMonitorConnections;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.SeedMonMap;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.scrub.PeonStoreScrub;
import io.spirula.mon.service.PaxosProposalQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the messages from other monitors: elections, Paxos, time checks, scrubs and requests to join. */
public record PeerMonitorDispatcher(
        QuorumMembership membership,
        PeerMonitorConnections peers,
        TimeCheck timeCheck,
        MonmapService monmap,
        AuthService auth,
        LogService log,
        ReportedDaemonConfigs monitorConfigs,
        PaxosProposalQueue proposals,
        MonDiskHealth disks,
        DaemonSessionHealth daemons,
        LeaderStoreScrub leaderScrub,
        PeonStoreScrub peonScrub) {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMonitorDispatcher.class);

    boolean isInQuorum() {
        return membership.state().isInQuorum();
    }

    /** Sends a message to the leader. Does nothing if there is none or this monitor leads. */
    public void tellLeader(Message message) {
        if (membership.leader() >= 0 && membership.leader() != membership.rank()) {
            peers.send(membership.leader(), message);
        }
    }

    void accepted(Connection connection) {
        if (!PeerMonitorConnections.isMonitor(connection)) {
            LOG.warn("refused {}, which is not authenticated as a monitor", connection.peerAddrs());
            connection.close();
        }
    }

    /** Handles a message of an authenticated monitor. */
    void dispatch(Connection connection, Message message) {
        switch (message) {
            case MonProbe m -> membership.receive(connection, m);
            case MonElection m -> membership.receive(connection, m);
            case MonPing m -> membership.receive(connection, m);
            case MonPaxos m -> membership.receive(connection, m);
            case MonSync m -> membership.receive(connection, m);
            case TimeCheck2 m -> timeCheck.receive(peers.rank(connection), m);
            case MonScrub m when m.op() == MonScrub.SCRUB -> peonScrub.requested(m);
            case MonScrub m -> leaderScrub.replied(peers.rank(connection), m);
            case MonHealthChecks m
            when peers.rank(connection) >= 0 -> {
                String sender = monmap.map().ranks().get(peers.rank(connection));
                disks.reported(sender, m);
                daemons.reported(sender, m);
            }
            case MonJoin m -> join(m);
            case MonGlobalId m -> globalIds(connection);
            case LogAck m -> log.acknowledged(m);
            case MgrReport m -> {
                if (proposals.isLeading()) {
                    monitorConfigs.reported("mon." + m.daemonName(), m.config());
                }
            }
            default -> LOG.debug("ignored a message of {}: monitors do not handle {}", connection, message.type());
        }
    }

    /**
     * Handles a monitor's request to be added to the monitor map, or to have its address set there if it was unknown
     * when the cluster was created. A peon forwards the request to the leader. Ceph: MonmapMonitor::prepare_join.
     */
    private void join(MonJoin m) {
        if (!m.fsid().equals(monmap.map().fsid())) {
            return;
        }
        if (!proposals.isLeading()) {
            tellLeader(m);
            return;
        }
        proposals.whenWriteable(() -> {
            MonMap map = monmap.pendingMap();
            MonMap with = SeedMonMap.placed(map, m.name(), m.addrs());
            if (with != map) {
                monmap.change(with);
            }
        });
    }

    private void globalIds(Connection connection) {
        int rank = peers.rank(connection);
        if (rank >= 0) {
            String name = monmap.map().ranks().get(rank);
            proposals.whenWriteable(() -> auth.reserveGlobalIds(name));
        }
    }
}
