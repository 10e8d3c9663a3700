package io.spirula.mon.health;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.mon.config.ConfigKeyService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Names the hosts that are in maintenance. The checks for their stopped daemons stay raised. Ceph: cephadm. */
public record MaintenanceHealth(ConfigKeyService keys) {
    public void check(Consumer<HealthCheck> checks) {
        List<String> detail = new ArrayList<>();
        keys.scan(
                HostMaintenance.KEYS,
                (key, value) -> HostMaintenance.parse(value.utf8())
                        .filter(record -> record.phase() != HostMaintenance.Phase.REQUESTED)
                        .ifPresent(record -> detail.add(line(key.substring(HostMaintenance.KEYS.length()), record))));
        String summary = detail.size() + (detail.size() == 1 ? " host is" : " hosts are") + " in maintenance mode";
        HealthWarningFactory.ifAny(checks, "HOST_IN_MAINTENANCE", summary, detail);
    }

    private static String line(String name, HostMaintenance record) {
        String host = CommandInvocation.shown(name);
        String daemons = record.daemons().isEmpty()
                ? "no daemons"
                : CommandInvocation.shown(String.join(", ", record.daemons()));
        return "host " + host + (record.phase() == HostMaintenance.Phase.ENTERED ? " is in" : " has not yet left")
                + " maintenance, with " + daemons + "; 'spirula maintenance exit " + host + "' ends it";
    }
}
