package io.spirula.mgr.health;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.DaemonHealth;
import io.spirula.mgr.stats.PgMap;
import java.util.function.Consumer;

/** Runs the health checks of PGs, pools, heartbeats and slow operations. Ceph: PGMap::get_health_checks. */
public record PgHealthModule(ClusterView cluster, PgMap pgMap, DaemonHealth daemons, Config config, Clock clock)
        implements ManagerModule {
    @Override
    public void check(Consumer<HealthCheck> checks) {
        HealthInput input = new HealthInput(cluster.osdMap(), pgMap, config, clock.now());
        PgHealth.check(input, checks);
        PoolHealth.check(input, checks);
        ScrubHealth.check(input, checks);
        SnapTrimHealth.check(input, checks);
        PingHealth.check(input, checks);
        daemons.check(checks);
    }
}
