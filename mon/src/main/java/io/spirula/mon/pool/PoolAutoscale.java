package io.spirula.mon.pool;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.mon.balancer.Autoscaler;
import io.spirula.mon.mgr.PgMap;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.Periodic;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the target number of placement groups of pools with the autoscaler mode {@code on}, if it differs much from the
 * recommended one. {@link PgNumSteps} then performs the change. Source: the manager's module pg_autoscaler,
 * _maybe_adjust.
 */
public final class PoolAutoscale {
    static final String NO_AUTOSCALE = "mgr/pg_autoscaler/noautoscale";
    private static final Logger LOG = LoggerFactory.getLogger(PoolAutoscale.class);

    private final OsdmapService osdmap;
    private final PgMap pgMap;
    private final Config config;
    private final PoolPgNums numbers;
    private final Periodic beat;

    public PoolAutoscale(OsdmapService osdmap, PgMap pgMap, Config config, Clock clock) {
        this.osdmap = osdmap;
        this.pgMap = pgMap;
        this.config = config;
        numbers = new PoolPgNums(config);
        beat = new Periodic(clock);
    }

    /** Runs the autoscaler if it is due. Must be called when a proposal is possible. */
    public void tick() {
        if (!beat.isDue(config.span("mgr/pg_autoscaler/sleep_interval", Duration.ofMinutes(1)))
                || config.bool(NO_AUTOSCALE, false)) {
            return;
        }
        long perOsd = config.integer("mon_target_pg_per_osd", 100);
        for (Autoscaler.Advice advice : Autoscaler.advise(osdmap.pendingMap(), pgMap, pgMap::bytes, perOsd)) {
            if (advice.wouldAdjust() && numbers.change(osdmap, advice.pool(), "pg_num", advice.finalPgNum())) {
                LOG.info("pool {}: pg_num {} -> {}", advice.name(), advice.pgNumTarget(), advice.finalPgNum());
            }
        }
    }
}
