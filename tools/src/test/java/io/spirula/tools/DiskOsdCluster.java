package io.spirula.tools;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.librados.Rados;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.daemon.OsdDaemon;
import io.spirula.osd.daemon.OsdSettings;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A cluster in this process whose data is on {@code osd.1}, which has a real store in a directory. The store of
 * {@code osd.0} is in memory, and that OSD is out.
 */
public final class DiskOsdCluster implements AutoCloseable {
    public static final EntityName OSD = EntityName.parse("osd.1");

    private final InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
    private final Rados rados = cluster.connect();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final NettyReactor reactor = NettyReactor.start("disk-osd", failure::completeExceptionally);
    private final SecureRandom random = new SecureRandom();
    private final Path conf;
    private final Path osdData;

    public DiskOsdCluster(Path directory) throws IOException, TimeoutException {
        conf = cluster.writeConf(directory);
        osdData = Files.createDirectory(directory.resolve("osd.1"));
        command("{'prefix':'osd out','ids':['0']}");
        Bytes keyring = command("{'prefix':'auth get-or-create','entity':'osd.1',"
                + "'caps':['mon','allow profile osd','mgr','allow profile osd','osd','allow *']}");
        Files.write(osdData.resolve("keyring"), keyring.toArray());
        RocksExtentStoreFactory.create(Files.createDirectory(osdData.resolve("store")));
        try (ObjectStore store = open(osdData)) {
            this.<Boolean>await(done ->
                    OsdDaemon.makeStore(store, cluster.fsid(), 1, Uuid.random(random), () -> done.accept(true)));
        }
    }

    public Rados rados() {
        return rados;
    }

    public Path conf() {
        return conf;
    }

    public Path osdData() {
        return osdData;
    }

    /** Runs a command of the monitors, whose JSON has single quotes. */
    public Bytes command(String json) {
        return rados.monCommand(json.replace('\'', '"')).orThrow().output();
    }

    /** Runs the OSD for the duration of {@code work}. The requests of clients wait until it has booted. */
    public void whileOsdRuns(Runnable work) throws IOException, TimeoutException {
        Config config = Config.of(OSD, CephConf.load(conf)).with(Map.of("public_addr", "127.0.0.1"));
        Keyring keyring = Keyring.load(osdData.resolve("keyring"));
        try (ObjectStore store = open(osdData)) {
            OsdDaemon daemon = await(done -> {
                OsdDaemon osd = new OsdDaemon(new OsdDaemon.OsdDependencies(
                        OsdSettings.of(config, "localhost", Map.of("hostname", "localhost")),
                        reactor,
                        random,
                        store,
                        NettyMessenger.factory(reactor, random, DaemonMessages.REGISTRY),
                        MessengerOptions.osd(),
                        MonInfo.unnamed(MonHostParser.parse(cluster.monHost())),
                        MonClientSettings.of(config),
                        AuthSettings.configured(OSD.type(), config),
                        keyring,
                        ObjectClassRegistry.installed(),
                        ObjectHookRegistry.installed(),
                        LocationHook.NONE,
                        failure::completeExceptionally));
                osd.start();
                done.accept(osd);
            });
            try {
                work.run();
            } finally {
                this.<Boolean>await(done -> daemon.stop(() -> done.accept(true)));
            }
        }
        failure.getNow(null);
    }

    private ObjectStore open(Path data) throws TimeoutException {
        return await(done -> done.accept(RocksExtentStoreFactory.open(
                data.resolve("store"), StoreOptions.DEFAULT, reactor, failure::completeExceptionally)));
    }

    private <T> T await(Consumer<Consumer<T>> task) throws TimeoutException {
        return BlockingReactorCall.await(reactor, task, Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        rados.close();
        reactor.close();
        cluster.close();
    }
}
