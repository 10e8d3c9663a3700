package io.spirula.mon.failure;

import static io.spirula.common.config.MonConf.MON_OSD_ADJUST_DOWN_OUT_INTERVAL;
import static io.spirula.common.config.MonConf.MON_OSD_ADJUST_HEARTBEAT_GRACE;
import static io.spirula.common.config.MonConf.MON_OSD_AUTO_MARK_AUTO_OUT_IN;
import static io.spirula.common.config.MonConf.MON_OSD_AUTO_MARK_IN;
import static io.spirula.common.config.MonConf.MON_OSD_AUTO_MARK_NEW_IN;
import static io.spirula.common.config.MonConf.MON_OSD_DESTROYED_OUT_INTERVAL;
import static io.spirula.common.config.MonConf.MON_OSD_DOWN_OUT_INTERVAL;
import static io.spirula.common.config.MonConf.MON_OSD_DOWN_OUT_SUBTREE_LIMIT;
import static io.spirula.common.config.MonConf.MON_OSD_LAGGY_HALFLIFE;
import static io.spirula.common.config.MonConf.MON_OSD_LAGGY_MAX_INTERVAL;
import static io.spirula.common.config.MonConf.MON_OSD_LAGGY_WEIGHT;
import static io.spirula.common.config.MonConf.MON_OSD_MIN_DOWN_REPORTERS;
import static io.spirula.common.config.MonConf.MON_OSD_MIN_IN_RATIO;
import static io.spirula.common.config.MonConf.MON_OSD_MIN_UP_RATIO;
import static io.spirula.common.config.MonConf.MON_OSD_REPORTER_SUBTREE_LEVEL;
import static io.spirula.common.config.MonConf.MON_OSD_REPORT_TIMEOUT;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_GRACE;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_STALE;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The settings for marking OSDs down, out and in. Their names are those of Ceph's options, without {@code mon_osd_}.
 *
 * @param heartbeatGrace the time without a heartbeat reply after which an OSD is reported (osd_heartbeat_grace)
 * @param heartbeatStale the additional time after which a report without effect is removed (osd_heartbeat_stale)
 */
public record OsdFailureSettings(
        Duration heartbeatGrace,
        Duration heartbeatStale,
        boolean adjustHeartbeatGrace,
        LaggyEstimateSettings laggy,
        int minDownReporters,
        String reporterSubtreeLevel,
        double minUpRatio,
        double minInRatio,
        Duration reportTimeout,
        MarkOutSettings out,
        MarkInOnBootSettings in) {
    /**
     * The settings for estimating how laggy an OSD is, that is, how often and how long it was marked down although it
     * was only slow. Ceph: {@code mon_osd_laggy_*}.
     */
    public record LaggyEstimateSettings(Duration halflife, double weight, int maxIntervalSeconds) {}

    /** The settings for marking OSDs out. */
    public record MarkOutSettings(
            Duration downInterval, boolean adjust, String subtreeLimit, Duration destroyedInterval) {}

    /**
     * The settings for marking OSDs in when they boot: all OSDs, those that were marked out automatically, or new ones.
     */
    public record MarkInOnBootSettings(boolean any, boolean autoOut, boolean fresh) {}

    public static OsdFailureSettings of(Config config) {
        return new OsdFailureSettings(
                config.get(OSD_HEARTBEAT_GRACE),
                config.get(OSD_HEARTBEAT_STALE),
                config.get(MON_OSD_ADJUST_HEARTBEAT_GRACE),
                new LaggyEstimateSettings(
                        config.get(MON_OSD_LAGGY_HALFLIFE),
                        config.get(MON_OSD_LAGGY_WEIGHT),
                        config.get(MON_OSD_LAGGY_MAX_INTERVAL).intValue()),
                config.get(MON_OSD_MIN_DOWN_REPORTERS).intValue(),
                config.get(MON_OSD_REPORTER_SUBTREE_LEVEL),
                config.get(MON_OSD_MIN_UP_RATIO),
                config.get(MON_OSD_MIN_IN_RATIO),
                config.get(MON_OSD_REPORT_TIMEOUT),
                new MarkOutSettings(
                        config.get(MON_OSD_DOWN_OUT_INTERVAL),
                        config.get(MON_OSD_ADJUST_DOWN_OUT_INTERVAL),
                        config.get(MON_OSD_DOWN_OUT_SUBTREE_LIMIT),
                        config.get(MON_OSD_DESTROYED_OUT_INTERVAL)),
                new MarkInOnBootSettings(
                        config.get(MON_OSD_AUTO_MARK_IN),
                        config.get(MON_OSD_AUTO_MARK_AUTO_OUT_IN),
                        config.get(MON_OSD_AUTO_MARK_NEW_IN)));
    }
}
