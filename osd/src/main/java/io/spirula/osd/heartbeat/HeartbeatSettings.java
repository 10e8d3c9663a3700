package io.spirula.osd.heartbeat;

import static io.spirula.common.config.MonConf.MON_OSD_MIN_DOWN_REPORTERS;
import static io.spirula.common.config.MonConf.MON_OSD_REPORTER_SUBTREE_LEVEL;
import static io.spirula.common.config.OsdConf.OSD_FAST_FAIL_ON_CONNECTION_REFUSED;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_BUSY_GRACE;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_GRACE;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_INTERVAL;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_MIN_HEALTHY_RATIO;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_MIN_PEERS;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The settings of heartbeats between OSDs: Ceph's options osd_heartbeat_*, mon_osd_min_down_reporters and
 * mon_osd_reporter_subtree_level.
 *
 * @param busyGrace the time for which a peer is not reported if it may only be busy
 * @param minReporters the number of subtrees in which peers are wanted, so that enough of them can report a failure
 * @param minHealthyRatio the share of its peers that must answer before an OSD that was wrongly marked down boots again
 * @param fastFail whether a refused connection is reported as a certain failure
 */
public record HeartbeatSettings(
        Duration interval,
        Duration grace,
        Duration busyGrace,
        int minPeers,
        int minReporters,
        String subtreeLevel,
        double minHealthyRatio,
        boolean fastFail) {
    public static HeartbeatSettings of(Config config) {
        return new HeartbeatSettings(
                config.get(OSD_HEARTBEAT_INTERVAL),
                config.get(OSD_HEARTBEAT_GRACE),
                config.get(OSD_HEARTBEAT_BUSY_GRACE),
                config.get(OSD_HEARTBEAT_MIN_PEERS).intValue(),
                config.get(MON_OSD_MIN_DOWN_REPORTERS).intValue(),
                config.get(MON_OSD_REPORTER_SUBTREE_LEVEL),
                config.get(OSD_HEARTBEAT_MIN_HEALTHY_RATIO),
                config.get(OSD_FAST_FAIL_ON_CONNECTION_REFUSED));
    }
}
