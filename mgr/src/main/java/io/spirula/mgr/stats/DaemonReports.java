package io.spirula.mgr.stats;

import io.spirula.common.control.DaemonConfigs;
import io.spirula.common.env.Clock;

/** The manager's in-memory stores for all data that daemons report. They are empty when a manager becomes active. */
public record DaemonReports(
        PgMap pgMap, DaemonHealth health, DaemonConfigs configs, MdsCounters mdsCounters, ServiceDaemons services) {
    public DaemonReports(Clock clock) {
        this(new PgMap(), new DaemonHealth(), new DaemonConfigs(), new MdsCounters(), new ServiceDaemons(clock));
    }

    public void clear() {
        pgMap.clear();
        mdsCounters.clear();
        health.clear();
        configs.clear();
        services.clear();
    }
}
