package io.spirula.mgr.daemon;

import io.spirula.common.command.Json;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.pg.PgState;
import io.spirula.common.types.PgId;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ModuleRegistry;
import io.spirula.mgr.pg.PgJson;
import io.spirula.mgr.progress.ProgressModule;
import io.spirula.mgr.session.DaemonServer;
import io.spirula.mgr.stats.DaemonReports;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the manager's reports (PG statistics and health checks) to the monitor in the same process. A report is sent on
 * the monitor's request, and at most once a second after changes. Health checks are slow with many PGs, so they are
 * computed only on request. Ceph: DaemonServer::send_report.
 */
final class MonitorReportSender implements DaemonServer.DaemonReportListener {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MgrToMonInterface monitor;
    private final ClusterView cluster;
    private final DaemonReports reports;
    private final ModuleRegistry modules;
    private final ProgressModule progress;
    private final Reactor reactor;
    private final List<PgId> activePgs = new ArrayList<>();
    private List<HealthCheck> checks = List.of();

    /**
     * Whether the last report to the monitor was sent less than {@link #INTERVAL} ago, so that the next one must wait.
     */
    private boolean throttled;

    private boolean changed;

    MonitorReportSender(
            MgrToMonInterface monitor,
            ClusterView cluster,
            DaemonReports reports,
            ModuleRegistry modules,
            ProgressModule progress,
            Reactor reactor) {
        this.monitor = monitor;
        this.cluster = cluster;
        this.reports = reports;
        this.modules = modules;
        this.progress = progress;
        this.reactor = reactor;
    }

    @Override
    public void statisticsReported(PgStatsReport report) {
        report.pgStats().forEach((pg, stats) -> {
            if ((stats.state() & PgState.ACTIVE) != 0 && PoolLookup.containsPg(cluster.osdMap(), pg)) {
                activePgs.add(pg);
            }
        });
        changed();
    }

    @Override
    public void serviceChanged(String service) {
        if (service.equals(ServiceDaemonRegistry.GATEWAYS)) {
            // The monitor protects a gateway from being blocklisted by tenants as soon as it knows its address.
            monitor.report(report(null, reactor.clock().nanoTime()));
        } else {
            changed();
        }
    }

    private void changed() {
        changed = throttled;
        if (!throttled && !isStandby()) {
            throttled = true;
            monitor.report(report(null, reactor.clock().nanoTime()));
            reactor.schedule(INTERVAL, () -> {
                throttled = false;
                if (changed) {
                    changed();
                }
            });
        }
    }

    private boolean isStandby() {
        return cluster.state().role() == MonitorStateSnapshot.ManagerRole.STANDBY;
    }

    /**
     * Runs the health checks and returns the report that the monitor has requested. A standby returns an empty report.
     */
    ManagerReport requested(boolean withPgDump) {
        if (isStandby()) {
            return ManagerReport.EMPTY;
        }
        long start = reactor.clock().nanoTime();
        checks = modules.checks();
        OsdMap map = cluster.osdMap();
        return report(withPgDump ? PgJson.digest(reports.pgMap(), map, map.crushMap()) : null, start);
    }

    private ManagerReport report(@Nullable Json pgDump, long startNanos) {
        List<PgId> active = List.copyOf(activePgs);
        activePgs.clear();
        return new ManagerReport(
                reports.pgMap().digest(),
                checks,
                reports.services().map(),
                progress.bars(),
                active,
                pgDump,
                reactor.clock().nanoTime() - startNanos);
    }

    /**
     * Drops the cached results for the next report to the monitor, such as the health checks. Called when the manager
     * becomes a standby.
     */
    void clear() {
        checks = List.of();
        activePgs.clear();
    }
}
