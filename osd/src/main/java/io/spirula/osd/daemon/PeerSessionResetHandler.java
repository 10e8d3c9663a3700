package io.spirula.osd.daemon;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the loss of a session between this OSD and another one while both keep running. Peering queries, their
 * replies and replicated writes that were in flight are lost, and only a new interval makes the OSDs send them again.
 * Usually the next OSD map begins one, because the peer restarted or was marked down. If no such map comes, this OSD
 * asks the monitors to mark it down, and boots again. Ceph's OSD::ms_handle_remote_reset does nothing, so its PGs stay
 * stuck.
 */
record PeerSessionResetHandler(OsdCore core, OsdBootSequence boot) {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSessionResetHandler.class);
    /**
     * The time that this OSD waits for a new OSD map after it has lost the session with a peer. Without such a map, it
     * then asks the monitors to mark it down, which forces a new interval.
     */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    /**
     * The longest pause between this OSD's repeated requests to be marked down. Each pause is twice as long as the one
     * before, up to this limit.
     */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(32);

    /**
     * Handles a session that this OSD has closed because of an error, such as a malformed message. Connects again,
     * which tells the peer that the session is lost. The peer is the one that boots again, because it may be the faulty
     * one.
     */
    void closedByError(EntityAddrs peer) {
        if (isUp(peer) && boot.isActive()) {
            core.network.cluster().connect(EntityType.OSD, peer);
        }
    }

    /** Handles a session that the peer has lost. */
    void lostByPeer(Connection connection) {
        EntityAddrs peer = connection.peerAddrs();
        LOG.warn("osd.{}: the OSD at {} has lost its session with this one", core.whoami, peer);
        if (core.peers.sessionLost(connection)) {
            bootAgain(peer, FIRST_PAUSE);
        }
    }

    /**
     * Asks the monitors to mark this OSD down, until it has a new address or the peer is gone. The monitors may ignore
     * that for hours, for example because of the flag nodown.
     */
    private void bootAgain(EntityAddrs peer, Duration pause) {
        core.reactor.schedule(pause, () -> {
            if (!core.peers.hasLostSession(peer)) {
                return;
            }
            boolean up = isUp(peer);
            if (!up && pause.equals(MAX_PAUSE)) { // before, this OSD may not have the map yet in which the peer is up
                core.peers.forgetLostSession(peer);
                return;
            }
            if (up && boot.isActive()) {
                core.askToBeMarkedDown(false);
            }
            Duration next = pause.multipliedBy(2);
            bootAgain(peer, next.compareTo(MAX_PAUSE) < 0 ? next : MAX_PAUSE);
        });
    }

    /** Returns whether another OSD is up at an address of the cluster network. */
    private boolean isUp(EntityAddrs cluster) {
        OsdMap map = core.map();
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (osd != core.whoami && map.isUp(osd) && map.osd(osd).cluster().equals(cluster)) {
                return true;
            }
        }
        return false;
    }
}
