package io.spirula.osd.daemon;

import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.auth.ServiceAuthServer;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.monclient.ClusterLogClient;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.osd.OsdException;
import io.spirula.osd.peering.OfflinePgMarks;
import io.spirula.osd.store.ObjectStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The parts of an OSD on which the rest of the daemon builds: its settings, its store with the maps, and its access to
 * the cluster. The messengers, the session with a monitor and the cluster log have one login.
 */
final class OsdCore {
    private static final List<EntityType> SERVICES = List.of(EntityType.MON, EntityType.OSD, EntityType.MGR);

    /**
     * The heap budget in bytes for received messages on the cluster and heartbeat ports, which are meant for OSDs only.
     */
    private static final long INTERNAL_PORT_BYTES = 16 << 20;

    final int whoami;
    final OsdSettings settings;

    /**
     * The maximum data size of one client request in bytes. Longer messages are still received, so that their senders
     * get an error.
     */
    final long requestBytesMax;

    /** The memory in bytes for other daemons' messages that wait for a map. The largest write of a client fits. */
    final long waitingBytesMax;

    final ConfigDerivedValue<OsdRuntimeSettings> tuning;
    final Reactor reactor;
    final RandomGenerator random;
    final ObjectStore store;
    final OsdNetwork network;
    final MonClient monitors;
    final ClusterLogClient clusterLog;
    final OsdMetaStore meta;
    final OsdMapReceiver maps;
    final PeerOsdConnections peers;

    /** The callback that stops the OSD after a fatal error. */
    final Consumer<OsdException> failed;

    /**
     * Creates the messengers and the monitor client, and loads the superblock and the maps.
     *
     * @param session receives the events of the monitor session
     * @throws OsdException if the store does not belong to this OSD
     */
    OsdCore(OsdDaemon.OsdDependencies env, MonClientListener session, OsdMapReceiver.MapListener follower) {
        settings = env.settings();
        requestBytesMax = env.clientOptions().frameBytesMax() * 2 / 5;
        waitingBytesMax = env.clientOptions().frameBytesMax();
        whoami = settings.whoami();
        tuning = ConfigDerivedValue.of(settings.config(), c -> OsdRuntimeSettings.of(c, settings.isRotating()));
        reactor = env.reactor();
        random = env.random();
        store = env.store();
        failed = env.failed();

        EntityName name = new EntityName(EntityType.OSD, Integer.toString(whoami));
        CephxClientAuthenticator auth =
                new CephxClientAuthenticator(env.auth(), name, env.keyring(), SERVICES, random, reactor.clock());
        ServiceAuthServer server = new ServiceAuthServer(env.auth(), auth.rotatingKeys(), random);
        EntityId id = new EntityId(EntityType.OSD, whoami);
        MessengerFactory m = env.messengers();
        network = new OsdNetwork(
                m.make(id, env.clientOptions(), auth, server),
                m.make(id, MessengerOptions.osd().withHeap(INTERNAL_PORT_BYTES), auth, server),
                m.make(id, MessengerOptions.osdHeartbeat(true).withHeap(INTERNAL_PORT_BYTES), auth, server),
                m.make(id, MessengerOptions.osdHeartbeat(true).withHeap(INTERNAL_PORT_BYTES), auth, server),
                m.make(id, MessengerOptions.osdHeartbeat(false), auth, null));
        monitors = new MonClient(env.monClient(), env.monitors(), reactor, random, network.clients(), auth, session);
        clusterLog = new ClusterLogClient(
                name, () -> id, network.clients()::addrs, reactor, ClusterLogClient.BATCH_INTERVAL, monitors);

        meta = OsdMetaStore.open(store);
        meta.check(null, whoami);
        OfflinePgMarks.removeUnfinishedImports(store);
        meta.restoreLostMaps();
        meta.loadIncrements();
        OsdMap none = OsdMap.empty(meta.superblock().clusterFsid());
        maps = new OsdMapReceiver(meta, store, none, () -> tuning.get().mapsKept(), follower);
        peers = new PeerOsdConnections(reactor, network.cluster(), maps::current);
    }

    /** Returns the newest map. */
    OsdMap map() {
        return maps.current();
    }

    /** Returns the epoch since which this OSD is up. */
    int upFrom() {
        return map().exists(whoami) ? map().osd(whoami).info().upFrom() : 0;
    }

    /** Asks the monitors for the maps that this OSD does not have yet. */
    void askForMaps() {
        monitors.subscribe("osdmap", maps.wanted());
    }

    /**
     * Asks the monitors to mark this OSD down.
     *
     * @param stopping whether this OSD is shutting down, and waits for the monitors' reply; otherwise it boots again
     */
    void askToBeMarkedDown(boolean stopping) {
        int epoch = map().epoch();
        EntityAddrs addrs = network.clients().addrs();
        monitors.send(new OsdMarkMeDown(epoch, map().fsid(), whoami, addrs, epoch, stopping, stopping));
    }

    /** Stops the OSD with a message for the operator. */
    void abort(String why) {
        failed.accept(new OsdException(why));
    }
}
