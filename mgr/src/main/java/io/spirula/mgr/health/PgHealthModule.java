package io.spirula.mgr.health;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.DaemonSlowOps;
import io.spirula.mgr.stats.PgMap;
import java.util.function.Consumer;

/** Runs the health checks of PGs, pools, heartbeats and slow operations. Ceph: PGMap::get_health_checks. */
public record PgHealthModule(ClusterView cluster, PgMap pgMap, DaemonSlowOps daemons, Config config, Clock clock)
        implements ManagerModule {
    @Override
    public void check(Consumer<HealthCheck> checks) {
        HealthCheckInput input = new HealthCheckInput(cluster.osdMap(), pgMap, config, clock.now());
        PgStateChecks.check(input, checks);
        PoolHealth.check(input, checks);
        ScrubHealth.check(input, checks);
        SnapTrimHealth.check(input, checks);
        SlowHeartbeatChecks.check(input, checks);
        daemons.check(checks);
    }
}
