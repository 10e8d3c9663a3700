package io.spirula.mgr.stats;

import io.spirula.common.env.Clock;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;

/** The manager's in-memory stores for all data that daemons report. They are empty when a manager becomes active. */
public record DaemonReports(
        PgMap pgMap,
        DaemonSlowOps health,
        ReportedDaemonConfigs configs,
        MdsPerfCounters mdsCounters,
        SmartReports smart,
        ServiceDaemonRegistry services) {
    public DaemonReports(Clock clock) {
        this(
                new PgMap(),
                new DaemonSlowOps(),
                new ReportedDaemonConfigs(),
                new MdsPerfCounters(),
                new SmartReports(),
                new ServiceDaemonRegistry(clock));
    }

    public void clear() {
        pgMap.clear();
        mdsCounters.clear();
        smart.clear();
        health.clear();
        configs.clear();
        services.clear();
    }
}
