package io.spirula.mon.daemon;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.election.Elector;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A complete monitor on one thread, with simulated time and a store in memory. The test acts as all clients and
 * daemons. The monitor hosts an {@link AbsentManager}; {@code TestManager} in the module mgr adds the real one.
 */
public class TestMonitor {
    public static final Uuid FSID = Uuid.parse("00000000-1111-2222-3333-444444444444");

    public final ManualReactor reactor;
    public final KeyValueStore store;
    public final FakeConnection admin = new FakeConnection(EntityName.client("admin"), "allow *", 9999);
    public final FakeMessenger messenger = new FakeMessenger();
    public final Dispatcher monitor;
    public final MonDaemon daemon;
    private @Nullable Config managerConfig;
    private long tid;

    /** The metadata with which the next OSD boots. */
    public Map<String, String> osdMetadata = Map.of("hostname", "here");

    public TestMonitor() {
        this(new MemoryKeyValueStore(), true);
    }

    public TestMonitor(KeyValueStore store, boolean isNew) {
        this(store, isNew, new ManualReactor(), AbsentManager.FACTORY);
    }

    protected TestMonitor(
            KeyValueStore store, boolean isNew, ManualReactor reactor, MonToMgrInterface.Factory manager) {
        this.reactor = reactor;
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
        daemon = new MonDaemon("a", env(manager));
        daemon.start();
        reactor.settle();
        monitor = messenger.dispatcher;
    }

    private MonDaemon.Env env(MonToMgrInterface.Factory manager) {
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
                (self, options, client, server) -> messenger,
                Config.of(new EntityName(EntityType.MON, "a"), conf),
                Map.of("hostname", "here"),
                (link, context) -> {
                    managerConfig = context.config();
                    return manager.create(link, context);
                });
    }

    public Config managerConfig() {
        return Objects.requireNonNull(managerConfig);
    }

    /** Sends a command over a connection and returns the reply. */
    public MonCommandAck command(FakeConnection who, String json, Bytes input) {
        monitor.dispatch(who, new MonCommand(++tid, 0, FSID, List.of(json), input));
        reactor.settle();
        return who.last(MonCommandAck.class);
    }

    public MonCommandAck command(String json) {
        return command(admin, json, Bytes.EMPTY);
    }

    /** Returns the output of a command. */
    public String output(String json) {
        return command(json).output().utf8();
    }

    /** Creates an OSD and marks it up. Returns its connection. */
    public FakeConnection bootOsd(int osd) {
        Uuid uuid = Uuid.parse("aaaaaaaa-0000-4000-8000-00000000000" + osd);
        command("{\"prefix\":\"osd new\",\"uuid\":\"" + uuid + "\",\"id\":" + osd + "}");
        command("{\"prefix\":\"osd crush create-or-move\",\"id\":" + osd
                + ",\"weight\":1.0,\"args\":[\"host=here\",\"root=default\"]}");
        return boot(osd, uuid);
    }

    public FakeConnection boot(int osd, Uuid uuid) {
        return boot(osd, uuid, 1);
    }

    /**
     * Sends the boot message of an OSD. Returns its connection.
     *
     * @param newest the epoch of the newest map that the OSD has
     */
    public FakeConnection boot(int osd, Uuid uuid, int newest) {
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
                c, new OsdBoot(knownEpoch, superblock, cluster, cluster, 1, cluster, osdMetadata, Elector.FEATURES));
        reactor.settle();
        return c;
    }

    public void pass(Duration time) {
        reactor.pass(time);
    }
}
