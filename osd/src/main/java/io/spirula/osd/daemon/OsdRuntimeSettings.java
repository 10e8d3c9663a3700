package io.spirula.osd.daemon;

import static io.spirula.common.config.MgrConf.MGR_STATS_PERIOD;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_READ_LEASE_RATIO;
import static io.spirula.common.config.OsdConf.OSD_BEACON_REPORT_INTERVAL;
import static io.spirula.common.config.OsdConf.OSD_BOOT_STAGGER;
import static io.spirula.common.config.OsdConf.OSD_DELETE_SLEEP;
import static io.spirula.common.config.OsdConf.OSD_DELETE_SLEEP_HDD;
import static io.spirula.common.config.OsdConf.OSD_DELETE_SLEEP_SSD;
import static io.spirula.common.config.OsdConf.OSD_DISK_HANG_TIMEOUT;
import static io.spirula.common.config.OsdConf.OSD_FAILSAFE_FULL_RATIO;
import static io.spirula.common.config.OsdConf.OSD_MAP_CACHE_SIZE;
import static io.spirula.common.config.OsdConf.OSD_MAX_MARKDOWN_COUNT;
import static io.spirula.common.config.OsdConf.OSD_MAX_MARKDOWN_PERIOD;
import static io.spirula.common.config.OsdConf.OSD_OP_COMPLAINT_TIME;
import static io.spirula.common.config.OsdConf.OSD_OP_THREAD_SUICIDE_TIMEOUT;
import static io.spirula.common.config.OsdConf.OSD_OP_THREAD_TIMEOUT;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import io.spirula.osd.heartbeat.DiskWatchdog;
import io.spirula.osd.heartbeat.HeartbeatSettings;
import io.spirula.osd.heartbeat.MarkedDownCounter;
import java.time.Duration;

/**
 * An OSD's settings that may change at run time.
 *
 * @param failsafeFullRatio osd_failsafe_full_ratio
 * @param diskLimits osd_disk_hang_timeout, osd_op_thread_timeout, osd_op_thread_suicide_timeout
 * @param complaintTime osd_op_complaint_time
 * @param markdowns osd_max_markdown_count, osd_max_markdown_period
 * @param reportInterval the longest time between reports to the manager, mgr_stats_period
 * @param beaconInterval osd_beacon_report_interval
 * @param bootStagger osd_boot_stagger
 * @param removalPause osd_delete_sleep, or osd_delete_sleep_hdd or osd_delete_sleep_ssd depending on the disk; unlike
 *     in Ceph, none by default
 * @param mapsKept osd_map_cache_size
 * @param readLeaseRatio osd_pool_default_read_lease_ratio, relative to osd_heartbeat_grace
 */
record OsdRuntimeSettings(
        HeartbeatSettings heartbeat,
        double failsafeFullRatio,
        DiskWatchdog.Limits diskLimits,
        Duration complaintTime,
        MarkedDownCounter.Limit markdowns,
        Duration reportInterval,
        Duration beaconInterval,
        Duration bootStagger,
        Duration removalPause,
        int mapsKept,
        double readLeaseRatio) {

    /**
     * Reads the settings from the configuration.
     *
     * @throws io.spirula.common.config.ConfigException if an option has an invalid value
     */
    static OsdRuntimeSettings of(Config config, boolean rotating) {
        Duration pause = config.get(OSD_DELETE_SLEEP);
        Setting<Duration> byDisk = rotating ? OSD_DELETE_SLEEP_HDD : OSD_DELETE_SLEEP_SSD;
        return new OsdRuntimeSettings(
                HeartbeatSettings.of(config),
                config.get(OSD_FAILSAFE_FULL_RATIO),
                new DiskWatchdog.Limits(
                        config.get(OSD_DISK_HANG_TIMEOUT),
                        config.get(OSD_OP_THREAD_TIMEOUT),
                        config.get(OSD_OP_THREAD_SUICIDE_TIMEOUT)),
                config.get(OSD_OP_COMPLAINT_TIME),
                new MarkedDownCounter.Limit(
                        config.get(OSD_MAX_MARKDOWN_COUNT).intValue(), config.get(OSD_MAX_MARKDOWN_PERIOD)),
                config.get(MGR_STATS_PERIOD),
                config.get(OSD_BEACON_REPORT_INTERVAL),
                config.get(OSD_BOOT_STAGGER),
                pause.isPositive() ? pause : config.get(byDisk),
                Math.clamp(config.get(OSD_MAP_CACHE_SIZE), 0, Integer.MAX_VALUE),
                config.get(OSD_POOL_DEFAULT_READ_LEASE_RATIO));
    }
}
