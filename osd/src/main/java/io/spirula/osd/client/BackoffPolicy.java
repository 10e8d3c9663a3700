package io.spirula.osd.client;

import static io.spirula.common.config.OsdConf.OSD_BACKOFF_ON_DEGRADED;
import static io.spirula.common.config.OsdConf.OSD_BACKOFF_ON_PEERING;
import static io.spirula.common.config.OsdConf.OSD_BACKOFF_ON_UNFOUND;

import io.spirula.common.config.Config;

/**
 * The cases in which the OSD sends a client a backoff instead of queueing its request. PGs that are down or incomplete
 * always send backoffs, and so do read-only PGs for writes.
 *
 * @param onUnfound requests for an unfound object: osd_backoff_on_unfound
 * @param onDegraded requests that wait for the recovery of an object: osd_backoff_on_degraded
 * @param onPeering requests that arrive during peering: osd_backoff_on_peering
 */
public record BackoffPolicy(boolean onUnfound, boolean onDegraded, boolean onPeering) {
    public static final BackoffPolicy DEFAULT = of(Config.defaults());

    public static BackoffPolicy of(Config config) {
        return new BackoffPolicy(
                config.get(OSD_BACKOFF_ON_UNFOUND),
                config.get(OSD_BACKOFF_ON_DEGRADED),
                config.get(OSD_BACKOFF_ON_PEERING));
    }
}
