package io.spirula.testing.rados;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.config.Config;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.daemon.OsdDaemon;
import io.spirula.osd.daemon.OsdSettings;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.store.memory.MemoryStore;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One OSD of a cluster, with its disk in memory, which remains while the daemon is stopped. All methods must be called
 * on the reactor.
 */
final class InProcessOsd {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessOsd.class);

    private final int id;
    private final ClusterBlueprint blueprint;
    private final NettyReactor reactor;
    private final RandomGenerator random;
    private final MemoryStore.CommittedContents disk = new MemoryStore.CommittedContents();
    private @Nullable MemoryStore store;
    private @Nullable OsdDaemon daemon;

    InProcessOsd(int id, ClusterBlueprint blueprint, NettyReactor reactor, RandomGenerator random) {
        this.id = id;
        this.blueprint = blueprint;
        this.reactor = reactor;
        this.random = random;
        MemoryStore fresh = open();
        OsdDaemon.makeStore(fresh, blueprint.fsid(), id, Uuid.random(random), () -> {});
        fresh.close();
    }

    private MemoryStore open() {
        return new MemoryStore(disk, reactor::execute);
    }

    boolean isRunning() {
        return daemon != null;
    }

    /** Starts a daemon with the stored data, unless one runs. The OSD boots in the background. */
    void start() {
        if (isRunning()) {
            return;
        }
        EntityName name = ClusterBlueprint.osdName(id);
        Config config = blueprint.config(name).with(Map.of("public_addr", "127.0.0.1"));
        MemoryStore opened = open();
        OsdDaemon started = new OsdDaemon(new OsdDaemon.OsdDependencies(
                OsdSettings.of(config, "localhost", Map.of("hostname", "localhost")),
                reactor,
                random,
                opened,
                NettyMessenger.factory(reactor, random, DaemonMessages.REGISTRY),
                MessengerOptions.osd(),
                MonInfo.unnamed(blueprint.monitors()),
                MonClientSettings.of(config),
                AuthSettings.configured(name.type(), config),
                blueprint.keyringOf(name),
                ObjectClassRegistry.installed(),
                ObjectHookRegistry.installed(),
                LocationHook.NONE,
                why -> LOG.error("osd.{} cannot continue", id, why)));
        started.start();
        store = opened;
        daemon = started;
    }

    /** Stops the daemon as SIGTERM does, and keeps its data. */
    void stop(Runnable stopped) {
        OsdDaemon running = daemon;
        MemoryStore open = store;
        daemon = null;
        store = null;
        if (running == null || open == null) {
            stopped.run();
            return;
        }
        running.stop(() -> {
            open.close();
            stopped.run();
        });
    }
}
