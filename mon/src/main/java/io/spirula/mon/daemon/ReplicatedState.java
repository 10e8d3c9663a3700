package io.spirula.mon.daemon;

import static io.spirula.common.config.MonConf.MON_MIN_OSDMAP_EPOCHS;

import io.spirula.common.auth.TicketLifetimes;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.PaxosServices;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.auth.RevokedOsdCaps;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.HealthMutes;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PaxosSettings;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The services whose state the monitors replicate, and the Paxos that commits their changes.
 *
 * @param all the services and the mutes, in the order in which they load and tick
 */
record ReplicatedState(
        PaxosServices services,
        HealthMutes healthMutes,
        List<PaxosService> all,
        PaxosDriver paxos,
        PaxosProposalQueue proposals) {
    /** The calls from the services and from Paxos to the quorum and to the manager's statistics. */
    record Links(
            AuthService.QuorumLink auth,
            LogService.LeaderLink log,
            BiConsumer<Integer, MonPaxos> sendPaxos,
            LongSupplier minLastEpochClean) {}

    /** Creates the services on a monitor's store. They have their state only after {@link PaxosProposalQueue#load}. */
    static ReplicatedState open(
            MonStartupState startup, MonDaemon.Env env, Config managerConfig, MonSessionMap sessions, Links links) {
        KeyValueStore store = env.store();
        Config config = env.config();
        Clock clock = env.clock();
        Reactor reactor = env.reactor();
        String name = startup.name();
        EntityName self = new EntityName(EntityType.MON, name);
        Uuid fsid = startup.initialMap().fsid();

        MonmapService monmap = new MonmapService(store, reactor, sessions, startup.initialMap(), startup::withOwnAddrs);
        var trimLimits = new OsdmapService.TrimLimits(links.minLastEpochClean, () -> config.get(MON_MIN_OSDMAP_EPOCHS));
        OsdmapService osdmap = new OsdmapService(
                store, reactor, fsid, sessions, () -> InitialMaps.osdMap(fsid, config, clock), trimLimits);
        ConfigKeyService configKeys = new ConfigKeyService(store, sessions);
        AuthService auth = new AuthService(
                name,
                store,
                clock,
                env.random(),
                ConfigDerivedValue.of(config, TicketLifetimes::of),
                () -> monmap.map().keyPolicy(),
                startup.initialKeyring(),
                links.auth,
                new RevokedOsdCaps(configKeys, osdmap::map),
                sessions);
        MgrmapService mgrmap = new MgrmapService(store, clock, sessions);
        MdsmapService mdsmap = new MdsmapService(store, clock, config, sessions, osdmap);
        ConfigService options =
                new ConfigService(store, configKeys, sessions, clock, osdmap::map, List.of(config, managerConfig));
        options.preload();
        LogService log = new LogService(
                store,
                reactor,
                fsid,
                sessions,
                self,
                () -> monmap.map().rank(name),
                startup.addresses().announced(),
                config,
                links.log);
        HealthMutes healthMutes = new HealthMutes(store, clock, log);
        List<PaxosService> all = List.of(monmap, osdmap, auth, mgrmap, mdsmap, options, configKeys, healthMutes, log);
        var paxosPeers = new PaxosDriver.PeerLink(links.sendPaxos, sessions::report, sessions::reported);
        PaxosDriver paxos = new PaxosDriver(store, env.committer(), reactor, PaxosSettings.of(config), paxosPeers);
        PaxosProposalQueue proposals = new PaxosProposalQueue(paxos, reactor, all);
        var services = new PaxosServices(monmap, osdmap, mdsmap, mgrmap, auth, options, configKeys, log);
        return new ReplicatedState(services, healthMutes, all, paxos, proposals);
    }
}
