package io.spirula.mon.daemon;

import io.spirula.mon.health.HealthService;
import io.spirula.mon.health.OldVersionHealth;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.pool.PoolQuotaEnforcer;
import io.spirula.mon.pool.RemovedSnapsPruner;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.service.PaxosService;
import java.util.List;

/** The periodic work that only the leader does. */
record LeaderTicks(
        PaxosProposalQueue proposals,
        List<PaxosService> all,
        OsdMessageHandler osdReports,
        LeaderStoreScrub scrub,
        OldVersionHealth versions,
        KnownDaemons daemons,
        ManagerReportCache reports,
        PoolQuotaEnforcer poolQuotas,
        RemovedSnapsPruner removedSnaps,
        UnreachableOsdWatcher unreachable,
        HealthService health,
        EmbeddedManagerHost manager) {
    void tick() {
        proposals.whenWriteable(() -> {
            all.forEach(PaxosService::tick);
            osdReports.tick();
            scrub.tick();
            versions.tick(daemons::metadata);
        });
        reports.refresh(
                false,
                nanos -> proposals.whenWriteable(() -> {
                    poolQuotas.tick();
                    removedSnaps.tick();
                    unreachable.tick();
                    health.tick();
                    manager.sendState();
                }));
    }
}
