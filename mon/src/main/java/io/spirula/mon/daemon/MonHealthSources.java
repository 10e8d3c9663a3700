package io.spirula.mon.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.mon.PaxosServices;
import io.spirula.mon.health.DaemonSessionHealth;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.health.MaintenanceHealth;
import io.spirula.mon.health.MonDiskHealth;
import io.spirula.mon.health.OldVersionHealth;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.session.MonSessionMap;

/** Creates the sources of the health checks about monitors and daemons, and adds them to the health service. */
final class MonHealthSources {
    final KnownDaemons known;
    final MonDiskHealth disks;
    final DaemonSessionHealth daemons;
    final QuorumMemberHealth members;
    final OldVersionHealth versions;
    final UnreachableOsdWatcher unreachable;
    private final MaintenanceHealth maintenance;

    MonHealthSources(
            String name,
            MonDaemon.Env env,
            ReplicatedState state,
            MonNetwork network,
            MonSessionMap sessions,
            ManagerReportCache reports,
            OsdMessageHandler osdReports) {
        PaxosServices services = state.services();
        Config config = env.config();
        Clock clock = env.clock();
        known = new KnownDaemons(services.monmap(), services.osdmap(), services.mdsmap(), services.auth(), reports);
        disks = new MonDiskHealth(name, env.store()::diskUsage, config);
        daemons = new DaemonSessionHealth(name, clock, sessions, known::exists);
        network.authServer().observeLogins(daemons::loginEnded);
        members = new QuorumMemberHealth(disks, daemons, services.monmap(), network.membership()::status);
        versions = new OldVersionHealth(config, clock);
        unreachable = new UnreachableOsdWatcher(
                osdReports.unreachable(),
                services.osdmap(),
                services.mgrmap(),
                reports,
                state.proposals(),
                config,
                clock);
        maintenance = new MaintenanceHealth(services.configKeys());
    }

    void register(HealthService health, LeaderStoreScrub scrub) {
        health.addChecks(members::check);
        health.addChecks(versions::check);
        health.addChecks(scrub::check);
        health.addChecks(maintenance::check);
        health.addChecks(unreachable::check);
    }
}
