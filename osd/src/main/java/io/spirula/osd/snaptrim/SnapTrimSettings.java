package io.spirula.osd.snaptrim;

import static io.spirula.common.config.OsdConf.OSD_MAX_TRIMMING_PGS;
import static io.spirula.common.config.OsdConf.OSD_PG_MAX_CONCURRENT_SNAP_TRIMS;
import static io.spirula.common.config.OsdConf.OSD_SNAP_TRIM_COST;
import static io.spirula.common.config.OsdConf.OSD_SNAP_TRIM_SLEEP;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * An OSD's options for snap trimming. All can change at run time.
 *
 * @param maxPgs osd_max_trimming_pgs
 * @param maxObjects osd_pg_max_concurrent_snap_trims, the number of objects that a PG trims at a time
 * @param cost osd_snap_trim_cost, the bytes that one object counts for in the queue of operations
 * @param pause osd_snap_trim_sleep, the time between two steps
 */
record SnapTrimSettings(int maxPgs, int maxObjects, long cost, Duration pause) {
    static SnapTrimSettings of(Config config) {
        return new SnapTrimSettings(
                (int) Math.max(1, config.get(OSD_MAX_TRIMMING_PGS)),
                (int) Math.max(1, config.get(OSD_PG_MAX_CONCURRENT_SNAP_TRIMS)),
                config.get(OSD_SNAP_TRIM_COST),
                Duration.ofNanos((long) (Math.max(0, config.get(OSD_SNAP_TRIM_SLEEP)) * 1e9)));
    }
}
