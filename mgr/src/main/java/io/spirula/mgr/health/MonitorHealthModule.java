package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_WARN_ON_HOST_REDUNDANCY;

import io.spirula.common.config.Config;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerModule;
import java.util.function.Consumer;

/** Raises the health check for the placement of the monitors. */
public record MonitorHealthModule(ClusterView cluster, Config config) implements ManagerModule {
    @Override
    public void check(Consumer<HealthCheck> checks) {
        if (config.get(MON_WARN_ON_HOST_REDUNDANCY)) {
            MonitorHostCheck.check(cluster.state(), checks);
        }
    }
}
