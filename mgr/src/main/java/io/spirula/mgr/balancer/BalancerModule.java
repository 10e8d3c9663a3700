package io.spirula.mgr.balancer;

import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.PgMap;
import java.time.ZoneId;

/** The module {@code balancer}: the {@link Balancer} with its commands. */
public final class BalancerModule implements ManagerModule {
    private final Balancer balancer;
    private final BalancerCommands handlers;

    /**
     * Creates the module {@code balancer}.
     *
     * @param zone the time zone of the options that limit the balancer to some hours and days
     */
    public BalancerModule(
            ClusterView cluster, PgMap pgMap, LocalMonitorClient monitor, Config config, Reactor reactor, ZoneId zone) {
        balancer = new Balancer(cluster, pgMap, monitor, config, reactor, zone);
        handlers = new BalancerCommands(balancer, cluster, pgMap, monitor, config);
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        handlers.register(commands.catalog());
    }

    @Override
    public void tick() {
        balancer.tick();
    }

    @Override
    public void pause() {
        balancer.cancel();
    }
}
