package io.spirula.testing;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.mds.daemon.MdsDaemon;
import io.spirula.mds.daemon.MdsException;
import io.spirula.testing.rados.ClusterBlueprint;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One metadata server of a cluster. All methods must be called on the reactor. */
final class InProcessMds {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessMds.class);

    private final EntityName name;
    private final Keyring keyring;
    private final ClusterBlueprint blueprint;
    private final NettyReactor reactor;
    private final RandomGenerator random;
    private @Nullable MdsDaemon daemon;
    private boolean stopped;

    InProcessMds(
            EntityName name,
            Keyring keyring,
            ClusterBlueprint blueprint,
            NettyReactor reactor,
            RandomGenerator random) {
        this.name = name;
        this.keyring = keyring;
        this.blueprint = blueprint;
        this.reactor = reactor;
        this.random = random;
    }

    /** Starts a daemon, which joins the cluster as a standby in the background. */
    void start() {
        if (stopped) {
            return;
        }
        Config config = blueprint.config(name);
        MdsDaemon started = new MdsDaemon(new MdsDaemon.MdsDependencies(
                config,
                Runtime.getRuntime().maxMemory(),
                reactor,
                random,
                NettyMessenger.factory(reactor, random, DaemonMessages.REGISTRY),
                EntityAddr.msgr2("127.0.0.1", 0, 0),
                MonInfo.unnamed(blueprint.monitors()),
                AuthSettings.configured(name.type(), config),
                keyring,
                List.of(),
                Map.of("hostname", "localhost"),
                this::failed));
        daemon = started;
        started.start();
    }

    /**
     * Starts a new MDS daemon after the running one has lost its rank, like the respawn of the program
     * {@code ceph-mds}.
     */
    private void failed(MdsException why) {
        daemon = null;
        if (why.restarts()) {
            reactor.execute(this::start);
        } else {
            LOG.error("{} cannot continue", name, why);
        }
    }

    /** Stops the daemon as SIGTERM does. */
    void stop(Runnable done) {
        stopped = true;
        if (daemon == null) {
            done.run();
        } else {
            daemon.stop(done);
        }
    }
}
