package io.spirula.mon.daemon;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.prometheus.PrometheusModule;
import io.spirula.mon.election.Elector;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A complete monitor and its manager on one thread, with simulated time and a store in memory. The test acts as all
 * clients and daemons.
 */
final class TestMonitor {
    static final Uuid FSID = Uuid.parse("00000000-1111-2222-3333-444444444444");

    final ManualReactor reactor = new ManualReactor();
    final KeyValueStore store;
    final FakeConnection admin = new FakeConnection(EntityName.client("admin"), "allow *", 9999);
    Dispatcher monitor = (c, m) -> {};
    Dispatcher manager = (c, m) -> {};
    private final ModuleClientFactories clients;
    private @Nullable MgrDaemon mgr;
    private @Nullable Config managerConfig;
    MonDaemon daemon;
    /** The features that the monitor requires of its peers. */
    long requiredFeatures;

    private long tid;

    /** The tasks that wait while the manager is stalled, otherwise null. */
    private @Nullable List<Runnable> stalledTasks;

    TestMonitor() {
        this(new MemoryKeyValueStore(), true);
    }

    TestMonitor(ModuleClientFactories clients) {
        this(new MemoryKeyValueStore(), true, clients);
    }

    TestMonitor(KeyValueStore store, boolean isNew) {
        this(store, isNew, ModuleClientFactories.NONE);
    }

    private TestMonitor(KeyValueStore store, boolean isNew, ModuleClientFactories clients) {
        this.clients = clients;
        this.store = store;
        if (isNew) {
            MonMap map = MonMap.of(
                    FSID,
                    0,
                    reactor.clock().now(),
                    List.of(MonInfo.of("a", EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 3300, 0)))));
            Keyring keyring = Keyring.of(
                    new EntityName(EntityType.MON, ""),
                    CryptoKey.generate(new Random(5), reactor.clock().now()));
            MonDaemon.makeStore(store, map, keyring);
        }
        daemon = new MonDaemon("a", env());
        daemon.start();
        reactor.settle();
    }

    private MonDaemon.Env env() {
        CephConf conf = CephConf.parse("""
            [global]
            osd pool default pg num = 8
            mon allow pool delete = true
            osd crush chooseleaf type = 0
            mon osd reporter subtree level = osd
            osd pool default pg autoscale mode = off
            """, "test");
        return new MonDaemon.Env(
                reactor,
                new Random(1),
                store,
                (t, done) -> {
                    store.apply(t);
                    reactor.execute(done);
                },
                (self, options, client, server) -> new FakeMessenger(true),
                Config.of(new EntityName(EntityType.MON, "a"), conf),
                Map.of("hostname", "here"),
                this::createManager);
    }

    private MgrDaemon createManager(MgrToMonInterface link, MonToMgrInterface.StartupContext context) {
        var env = new MgrDaemon.Env(
                new ManagerReactor(),
                new Random(2),
                (self, options, client, server) -> new FakeMessenger(false),
                clients);
        mgr = new MgrDaemon(env, link, context);
        managerConfig = context.config();
        return mgr;
    }

    Config managerConfig() {
        return Objects.requireNonNull(managerConfig);
    }

    MgrDaemon mgr() {
        return Objects.requireNonNull(mgr);
    }

    /** Returns the state for a page with metrics. */
    PrometheusModule.ScrapeSnapshot metrics() {
        List<PrometheusModule.ScrapeSnapshot> read = new ArrayList<>();
        mgr().prometheus().read(read::add);
        reactor.settle();
        return read.getFirst();
    }

    /** Passes a message to the manager, and runs the tasks that follow from it. */
    void toManager(Connection from, Message message) {
        manager.dispatch(from, message);
        reactor.settle();
    }

    /** Holds the manager's tasks back until {@link #resumeManager}, as a slow module would. */
    void stallManager() {
        stalledTasks = new ArrayList<>();
    }

    void resumeManager() {
        Objects.requireNonNull(stalledTasks).forEach(reactor::execute);
        stalledTasks = null;
        reactor.settle();
    }

    private final class ManagerReactor implements Reactor {
        private void runOrHold(Runnable task) {
            if (stalledTasks == null) {
                task.run();
            } else {
                stalledTasks.add(task);
            }
        }

        @Override
        public void execute(Runnable task) {
            reactor.execute(() -> runOrHold(task));
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return reactor.schedule(delay, () -> runOrHold(task));
        }

        @Override
        public Clock clock() {
            return reactor.clock();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    private final class FakeMessenger implements Messenger {
        private final boolean isMonitor;
        private EntityAddrs addrs = EntityAddrs.NONE;

        FakeMessenger(boolean isMonitor) {
            this.isMonitor = isMonitor;
        }

        @Override
        public void setDispatcher(Dispatcher dispatcher) {
            if (isMonitor) {
                monitor = dispatcher;
            } else {
                manager = dispatcher;
            }
        }

        @Override
        public void bind(EntityAddr address, EntityAddr announced) {
            addrs = EntityAddrs.of(address.port() == 0 ? address.withPort(6800) : address);
        }

        @Override
        public void requireFeatures(long features) {
            if (isMonitor) {
                requiredFeatures = features;
            }
        }

        @Override
        public void rebind(int nonce) {}

        @Override
        public EntityAddrs addrs() {
            return addrs;
        }

        @Override
        public EntityId self() {
            return new EntityId(EntityType.MON, 0);
        }

        @Override
        public void setSelf(EntityId self) {}

        @Override
        public Connection connect(EntityType peerType, EntityAddrs peer) {
            throw new AssertionError("a monitor alone connects to nobody");
        }

        @Override
        public void shutdown() {}
    }

    /** Sends a command over a connection and returns the reply. */
    MonCommandAck command(FakeConnection who, String json, Bytes input) {
        monitor.dispatch(who, new MonCommand(++tid, 0, FSID, List.of(json), input));
        reactor.settle();
        return who.last(MonCommandAck.class);
    }

    MonCommandAck command(String json) {
        return command(admin, json, Bytes.EMPTY);
    }

    /** Returns the output of a command. */
    String output(String json) {
        return command(json).output().utf8();
    }

    /** Creates an OSD and marks it up. Returns its connection. */
    FakeConnection bootOsd(int osd) {
        Uuid uuid = Uuid.parse("aaaaaaaa-0000-4000-8000-00000000000" + osd);
        command("{\"prefix\":\"osd new\",\"uuid\":\"" + uuid + "\",\"id\":" + osd + "}");
        command("{\"prefix\":\"osd crush create-or-move\",\"id\":" + osd
                + ",\"weight\":1.0,\"args\":[\"host=here\",\"root=default\"]}");
        return boot(osd, uuid);
    }

    FakeConnection boot(int osd, Uuid uuid) {
        return boot(osd, uuid, 1);
    }

    /**
     * Sends the boot message of an OSD. Returns its connection.
     *
     * @param newest the epoch of the newest map that the OSD has
     */
    FakeConnection boot(int osd, Uuid uuid, int newest) {
        FakeConnection c = new FakeConnection(
                new EntityName(EntityType.OSD, Integer.toString(osd)), "allow profile osd", 7000 + osd);
        OsdSuperblock superblock = new OsdSuperblock(
                FSID,
                osd,
                newest,
                1,
                newest,
                0,
                new CompatSet(Map.of(), Map.of(), Map.of()),
                0,
                0,
                uuid,
                0,
                Instant.EPOCH,
                0);
        EntityAddrs cluster = EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 7100 + osd, 7));
        int knownEpoch = daemon.osdmap().map().epoch();
        monitor.dispatch(
                c,
                new OsdBoot(
                        knownEpoch,
                        superblock,
                        cluster,
                        cluster,
                        1,
                        cluster,
                        Map.of("hostname", "here"),
                        Elector.FEATURES));
        reactor.settle();
        return c;
    }

    void pass(Duration time) {
        reactor.pass(time);
    }
}
