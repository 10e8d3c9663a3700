package io.spirula.mon.daemon;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.balance.ReadBalanceScore;
import io.spirula.mon.PaxosServices;
import io.spirula.mon.auth.AuthCommands;
import io.spirula.mon.auth.KeyTypeCommands;
import io.spirula.mon.config.ConfigCommands;
import io.spirula.mon.config.ConfigHistoryCommands;
import io.spirula.mon.config.ConfigKeyCommands;
import io.spirula.mon.crush.CrushBucketCommands;
import io.spirula.mon.crush.CrushClassCommands;
import io.spirula.mon.crush.CrushDeviceCommands;
import io.spirula.mon.crush.CrushMapCommands;
import io.spirula.mon.crush.CrushQueryCommands;
import io.spirula.mon.crush.CrushRuleCommands;
import io.spirula.mon.crush.CrushTunableCommands;
import io.spirula.mon.crush.CrushWeightSetCommands;
import io.spirula.mon.crush.PendingCrushEditor;
import io.spirula.mon.fs.FsAuthorizeCommand;
import io.spirula.mon.fs.FsCommands;
import io.spirula.mon.fs.FsLookup;
import io.spirula.mon.fs.FsQueryCommands;
import io.spirula.mon.fs.FsSettingCommands;
import io.spirula.mon.fs.MdsCommands;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.monitors.MgrmapCommands;
import io.spirula.mon.monitors.MonmapCommands;
import io.spirula.mon.monitors.MonmapSettingCommands;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osd.BlocklistCommands;
import io.spirula.mon.osd.OsdFlagCommands;
import io.spirula.mon.osd.OsdGroupFlagCommands;
import io.spirula.mon.osd.OsdLifecycleCommands;
import io.spirula.mon.osd.OsdLimitCommands;
import io.spirula.mon.osd.OsdQueryCommands;
import io.spirula.mon.osd.OsdSecretStore;
import io.spirula.mon.osd.OsdStateCommands;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.pg.PgPlacementCommands;
import io.spirula.mon.pool.CacheTierCommands;
import io.spirula.mon.pool.ErasureCodeCommands;
import io.spirula.mon.pool.PoolApplicationCommands;
import io.spirula.mon.pool.PoolCommands;
import io.spirula.mon.pool.PoolCreateCommand;
import io.spirula.mon.pool.PoolGetCommand;
import io.spirula.mon.pool.PoolQuotaCommands;
import io.spirula.mon.pool.PoolSetCommand;
import io.spirula.mon.pool.PoolSnapCommands;
import io.spirula.mon.pool.PoolSnaps;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.status.StatusCommands;
import java.util.Map;
import java.util.function.Supplier;

/** Registers the handlers of the monitors' commands from all packages. */
record MonCommandRegistrar(
        LocalMonitorView self,
        PaxosServices services,
        HealthService health,
        ManagerReportCache reports,
        MonSessionMap sessions,
        PaxosDriver paxos,
        Config config,
        Clock clock) {

    /** This monitor's identity, and its view of the quorum and of the other monitors' clocks. */
    record LocalMonitorView(
            String name,
            Map<String, String> metadata,
            Supplier<QuorumStatus> quorum,
            Supplier<TimeCheck.SkewsAndLatencies> clocks) {}

    void register(CommandCatalog commands) {
        monitors(commands);
        new AuthCommands(services.auth(), services.options()).register(commands);
        new KeyTypeCommands(services.auth(), services.options(), services.monmap(), self.quorum()).register(commands);
        ReadBalanceScore readBalance = new ReadBalanceScore();
        osds(commands, readBalance);
        crush(commands);
        pools(commands, readBalance);
        new ConfigCommands(services.options(), services.monmap()::map).register(commands);
        new ConfigHistoryCommands(services.options()).register(commands);
        new ConfigKeyCommands(services.configKeys(), config).register(commands);
        fileSystems(commands);
        new CacheTierCommands(services.osdmap()).register(commands);
    }

    private void monitors(CommandCatalog commands) {
        MonmapService monmap = services.monmap();
        new StatusCommands(
                        monmap,
                        services.osdmap(),
                        services.mdsmap(),
                        services.mgrmap(),
                        services.auth(),
                        services.log(),
                        health,
                        reports,
                        sessions,
                        paxos,
                        self.quorum(),
                        self.clocks(),
                        clock,
                        self.metadata())
                .register(commands);
        new QuorumCommands(self.name(), monmap, sessions, self.quorum(), self.clocks()).register(commands);
        new MonmapCommands(monmap, self.quorum()).register(commands);
        new MonmapSettingCommands(monmap, services.osdmap()).register(commands);
        new MgrmapCommands(monmap, services.mgrmap(), self.quorum(), self.metadata()).register(commands);
    }

    private void fileSystems(CommandCatalog commands) {
        MdsmapService mdsmap = services.mdsmap();
        FsLookup lookup = new FsLookup(mdsmap);
        new FsQueryCommands(services.osdmap(), mdsmap, lookup).register(commands);
        new FsCommands(
                        services.osdmap(),
                        mdsmap,
                        services.auth(),
                        services.options(),
                        services.configKeys(),
                        health,
                        reports,
                        lookup)
                .register(commands);
        new FsSettingCommands(mdsmap, lookup).register(commands);
        commands.on("fs authorize", new FsAuthorizeCommand(mdsmap, services.auth(), services.options())::handle);
        new MdsCommands(mdsmap, services.log(), lookup).register(commands);
    }

    private OsdLifecycleCommands life() {
        OsdSecretStore secrets = new OsdSecretStore(services.auth(), services.configKeys());
        return new OsdLifecycleCommands(services.osdmap(), secrets, new PendingCrushEditor(services.osdmap()), config);
    }

    private void osds(CommandCatalog commands, ReadBalanceScore readBalance) {
        OsdmapService osdmap = services.osdmap();
        new OsdQueryCommands(osdmap, health, reports, readBalance).register(commands);
        new OsdFlagCommands(osdmap).register(commands);
        new OsdGroupFlagCommands(osdmap).register(commands);
        new OsdStateCommands(osdmap, services.log()).register(commands);
        life().register(commands);
        new OsdLimitCommands(osdmap, sessions).register(commands);
        new BlocklistCommands(osdmap, services.auth(), reports, sessions, config, clock).register(commands);
        new PgPlacementCommands(osdmap).register(commands);
    }

    private void crush(CommandCatalog commands) {
        OsdmapService osdmap = services.osdmap();
        PendingCrushEditor crush = new PendingCrushEditor(osdmap);
        new CrushQueryCommands(crush).register(commands);
        commands.on("osd setcrushmap", new CrushMapCommands(osdmap, crush)::handle);
        new CrushBucketCommands(crush).register(commands);
        new CrushDeviceCommands(osdmap, crush, config).register(commands);
        new CrushClassCommands(osdmap, crush).register(commands);
        new CrushRuleCommands(osdmap, crush, config).register(commands);
        new CrushWeightSetCommands(osdmap, crush).register(commands);
        new CrushTunableCommands(crush).register(commands);
    }

    private void pools(CommandCatalog commands, ReadBalanceScore readBalance) {
        OsdmapService osdmap = services.osdmap();
        new PoolCommands(osdmap, services.mdsmap(), config, readBalance).register(commands);
        commands.on(
                "osd pool create",
                new PoolCreateCommand(osdmap, new PendingCrushEditor(osdmap), config, clock)::handle);
        commands.on("osd pool get", new PoolGetCommand(osdmap)::handle);
        commands.on("osd pool set", new PoolSetCommand(osdmap, config)::handle);
        new PoolQuotaCommands(osdmap, reports).register(commands);
        new PoolApplicationCommands(osdmap).register(commands);
        new PoolSnapCommands(osdmap, services.mdsmap(), new PoolSnaps(osdmap, clock)).register(commands);
        new ErasureCodeCommands(osdmap, config).register(commands);
    }
}
