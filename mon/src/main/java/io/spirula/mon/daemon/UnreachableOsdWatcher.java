package io.spirula.mon.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.failure.UnreachableOsds;
import io.spirula.mon.health.UnreachableOsdHealth;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import java.util.function.Consumer;

/** Follows which OSDs others cannot reach, and raises the check OSD_UNREACHABLE for them while this monitor leads. */
record UnreachableOsdWatcher(
        UnreachableOsds known,
        OsdmapService osdmap,
        MgrmapService mgrmap,
        ManagerReportCache reports,
        PaxosProposalQueue proposals,
        Config config,
        Clock clock) {
    /** Updates the known OSDs from the manager's last report. Only the leader calls this method. */
    void tick() {
        known.tick(osdmap.map(), reports.digest().osds(), !answeringManager().isEmpty(), clock.nanoTime());
    }

    void check(Consumer<HealthCheck> add) {
        if (proposals.isLeading()) {
            UnreachableOsdHealth.check(
                    known,
                    osdmap.map(),
                    answeringManager(),
                    osd -> osdmap.metadata(osd).getOrDefault("hostname", "an unknown host"),
                    config,
                    add);
        }
    }

    private EntityAddrs answeringManager() {
        return reports.isOverdue() ? EntityAddrs.NONE : mgrmap.map().activeAddrs();
    }
}
