package io.spirula.mgr.health;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.DaemonSlowOps;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the health checks of PGs, pools, heartbeats, disks and slow operations. Ceph: PGMap::get_health_checks. */
public final class PgHealthModule implements ManagerModule {
    /** The checks read every PG, and each {@code ceph status} asks for them. So they last a second for so many PGs. */
    private static final int PGS_PER_SECOND = 250_000;

    private final ClusterView cluster;
    private final PgMap pgMap;
    private final DaemonSlowOps daemons;
    private final Config config;
    private final Clock clock;
    private final SlowDiskCheck disks = new SlowDiskCheck();
    private final List<HealthCheck> raised = new ArrayList<>();
    private long validUntilNanos;

    public PgHealthModule(ClusterView cluster, PgMap pgMap, DaemonSlowOps daemons, Config config, Clock clock) {
        this.cluster = cluster;
        this.pgMap = pgMap;
        this.daemons = daemons;
        this.config = config;
        this.clock = clock;
        validUntilNanos = clock.nanoTime();
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        if (clock.nanoTime() - validUntilNanos >= 0) {
            raised.clear();
            runChecks(raised::add);
            validUntilNanos =
                    clock.nanoTime() + TimeUnit.SECONDS.toNanos(pgMap.pgStats().size() / PGS_PER_SECOND);
        }
        raised.forEach(checks);
    }

    private void runChecks(Consumer<HealthCheck> checks) {
        HealthCheckInput input = new HealthCheckInput(cluster.osdMap(), pgMap, config, clock.now());
        PgStateChecks.check(input, checks);
        PoolHealth.check(input, checks);
        ScrubHealth.check(input, checks);
        SnapTrimHealth.check(input, checks);
        SlowHeartbeatChecks.check(input, checks);
        disks.check(input, checks);
        daemons.check(checks);
    }
}
