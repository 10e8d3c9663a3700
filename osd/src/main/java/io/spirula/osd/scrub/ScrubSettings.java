package io.spirula.osd.scrub;

import static io.spirula.common.config.OsdConf.OSD_MAX_OBJECT_SIZE;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_KEYS;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_LARGE_OMAP_OBJECT_KEY_THRESHOLD;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_LARGE_OMAP_OBJECT_VALUE_SUM_THRESHOLD;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_STRIDE;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_UPDATE_DIGEST_MIN_AGE;
import static io.spirula.common.config.ScrubConf.OSD_MAX_SCRUBS;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_AUTO_REPAIR;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_AUTO_REPAIR_NUM_ERRORS;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_CHUNK_MAX;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_CHUNK_MIN;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_DURING_RECOVERY;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_EXTENDED_SLEEP;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_MAX_PREEMPTIONS;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_SLEEP;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * An OSD's options for scrubs. All can change at run time.
 *
 * @param maxScrubs osd_max_scrubs
 * @param duringRecovery osd_scrub_during_recovery
 * @param chunkMin osd_scrub_chunk_min, the least number of objects in a range; {@code chunkMax} is the greatest
 * @param maxPreemptions osd_scrub_max_preemptions
 * @param sleep osd_scrub_sleep, the pause between two ranges
 * @param extendedSleep osd_scrub_extended_sleep, the pause outside of the hours for scrubs
 * @param autoRepair osd_scrub_auto_repair
 * @param autoRepairErrors osd_scrub_auto_repair_num_errors
 * @param digestAge osd_deep_scrub_update_digest_min_age
 * @param maxObjectSize osd_max_object_size
 */
public record ScrubSettings(
        int maxScrubs,
        boolean duringRecovery,
        int chunkMin,
        int chunkMax,
        int maxPreemptions,
        Duration sleep,
        Duration extendedSleep,
        boolean autoRepair,
        long autoRepairErrors,
        Duration digestAge,
        long maxObjectSize,
        ScrubMapBuilder.Limits reading,
        ScrubSchedulePolicy times) {

    /**
     * Reads the scrub options from the configuration.
     *
     * @throws io.spirula.common.config.ConfigException if an option is invalid
     */
    public static ScrubSettings of(Config config) {
        return new ScrubSettings(
                config.get(OSD_MAX_SCRUBS).intValue(),
                config.get(OSD_SCRUB_DURING_RECOVERY),
                config.get(OSD_SCRUB_CHUNK_MIN).intValue(),
                config.get(OSD_SCRUB_CHUNK_MAX).intValue(),
                config.get(OSD_SCRUB_MAX_PREEMPTIONS).intValue(),
                seconds(config, OSD_SCRUB_SLEEP),
                seconds(config, OSD_SCRUB_EXTENDED_SLEEP),
                config.get(OSD_SCRUB_AUTO_REPAIR),
                config.get(OSD_SCRUB_AUTO_REPAIR_NUM_ERRORS),
                Duration.ofSeconds(config.get(OSD_DEEP_SCRUB_UPDATE_DIGEST_MIN_AGE)),
                config.get(OSD_MAX_OBJECT_SIZE),
                new ScrubMapBuilder.Limits(
                        Math.max(4096, config.get(OSD_DEEP_SCRUB_STRIDE)),
                        (int) Math.max(1, config.get(OSD_DEEP_SCRUB_KEYS)),
                        config.get(OSD_DEEP_SCRUB_LARGE_OMAP_OBJECT_KEY_THRESHOLD),
                        config.get(OSD_DEEP_SCRUB_LARGE_OMAP_OBJECT_VALUE_SUM_THRESHOLD)),
                ScrubSchedulePolicy.of(config));
    }

    /**
     * Returns the time to sleep between two scrub chunks. A scheduled scrub that runs outside the permitted hours may
     * sleep longer. Source: OSD::scrub_sleep_time.
     */
    public Duration pause(ScrubFlags plan, Instant now, ZoneId zone) {
        boolean late = !plan.required() && !times.permits(now, zone);
        return late && extendedSleep.compareTo(sleep) > 0 ? extendedSleep : sleep;
    }

    /** Reads a duration option, and returns zero if it is negative. */
    static Duration seconds(Config config, Setting<Duration> option) {
        Duration value = config.get(option);
        return value.isNegative() ? Duration.ZERO : value;
    }
}
