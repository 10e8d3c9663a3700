package io.spirula.mon.election;

import static io.spirula.common.config.MonConf.MON_CON_TRACKER_PERSIST_INTERVAL;
import static io.spirula.common.config.MonConf.MON_CON_TRACKER_SCORE_HALFLIFE;
import static io.spirula.common.config.MonConf.MON_ELECTOR_IGNORE_PROPOSE_MARGIN;
import static io.spirula.common.config.MonConf.MON_ELECTOR_PING_DIVISOR;
import static io.spirula.common.config.MonConf.MON_ELECTOR_PING_TIMEOUT;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * The settings of pings and scores of links between monitors.
 *
 * @param timeout the time without a reply after which a link is dead. Ceph: mon_elector_ping_timeout
 * @param interval the time between pings on a link that is alive: the timeout divided by mon_elector_ping_divisor
 * @param halfLife the half-life of scores. Ceph: mon_con_tracker_score_halflife
 * @param persistInterval the number of changes after which the scores are persisted. Ceph:
 *     mon_con_tracker_persist_interval
 * @param margin the lead in connectivity score that some monitor must have over the leader. Below it, peons ignore
 *     election proposals from outside the quorum. Ceph: mon_elector_ignore_propose_margin
 */
public record ConnectivitySettings(
        Duration timeout, Duration interval, Duration halfLife, int persistInterval, double margin) {
    public static ConnectivitySettings of(Config config) {
        Duration timeout = config.get(MON_ELECTOR_PING_TIMEOUT);
        long divisor = Math.max(1, config.get(MON_ELECTOR_PING_DIVISOR));
        return new ConnectivitySettings(
                timeout,
                timeout.dividedBy(divisor),
                Duration.ofSeconds(config.get(MON_CON_TRACKER_SCORE_HALFLIFE)),
                config.get(MON_CON_TRACKER_PERSIST_INTERVAL).intValue(),
                config.get(MON_ELECTOR_IGNORE_PROPOSE_MARGIN));
    }

    double halfLifeSeconds() {
        return halfLife.toNanos() / 1e9;
    }
}
