package io.spirula.mon.daemon;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.Message;
import io.spirula.mon.health.DaemonSessionHealth;
import io.spirula.mon.health.MonDiskHealth;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The health checks that each monitor measures for itself: those of its disk and of its daemons' sessions. The leader
 * raises them for all members of the quorum.
 */
record QuorumMemberHealth(
        MonDiskHealth disks, DaemonSessionHealth daemons, MonmapService monmap, Supplier<QuorumStatus> quorum) {
    /** Measures this monitor's health, and returns the report for the leader. */
    Message measure() {
        return daemons.measure(disks.measure());
    }

    void check(Consumer<HealthCheck> add) {
        List<String> members = QuorumCommands.names(monmap.map(), quorum.get().quorum());
        disks.check(members, add);
        daemons.check(members, add);
    }
}
