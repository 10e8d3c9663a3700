package io.spirula.osd.daemon;

import io.spirula.common.env.RetryBackoff;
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
     * then asks the monitors to mark it down, which forces a new interval. It repeats that request at growing
     * intervals.
     */
    private static final RetryBackoff PAUSES = RetryBackoff.doubling(Duration.ofSeconds(2), Duration.ofSeconds(32));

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
            bootAgain(peer, 0);
        }
    }

    /**
     * Asks the monitors to mark this OSD down, until it has a new address or the peer is gone. The monitors may ignore
     * that for hours, for example because of the flag nodown.
     */
    private void bootAgain(EntityAddrs peer, int retries) {
        Duration pause = PAUSES.delay(retries);
        core.reactor.schedule(pause, () -> {
            if (!core.peers.hasLostSession(peer)) {
                return;
            }
            boolean up = isUp(peer);
            // Before, this OSD may not have the map yet in which the peer is up.
            if (!up && pause.equals(PAUSES.max())) {
                core.peers.forgetLostSession(peer);
                return;
            }
            if (up && boot.isActive()) {
                core.askToBeMarkedDown(false);
            }
            bootAgain(peer, retries + 1);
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
