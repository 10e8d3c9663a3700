package io.spirula.rgw.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.daemon.ClockMarkFile;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.MountCheck;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.store.file.FileStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the store of a standalone gateway in its directory, with a driver for each reactor. */
record StandaloneStartup(Config config, GatewayReactors reactors, StandaloneAdministration administration) {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneStartup.class);

    /** Serves from an open store until the gateway stops. */
    interface Service {
        void serve(List<GatewayReactor> all) throws InterruptedException;
    }

    /** Keeps the store open, and answers radosgw-admin, while the service runs. */
    @SuppressWarnings("try") // A resource only has to stay open.
    void run(Path directory, Service service) throws InterruptedException {
        EncryptionSettings encryption = EncryptionSettings.of(config);
        new WrappingKeyLabel(directory).require(encryption.wrappingKey());
        NettyReactor main = reactors.add();
        try (FileStore store = FileStore.open(directory, main, true);
                ClockMarkFile unusedMark = ClockMarkFile.keep(directory, main.clockGuard(), config)) {
            MountCheck.ofProcess().note(directory);
            if (store.backups().isSyncPaused()) {
                LOG.warn("{}", SyncPause.notice(directory));
            }
            List<GatewayReactor> all = new ArrayList<>(List.of(new GatewayReactor(main, store)));
            while (all.size() < reactors.wanted()) {
                NettyReactor reactor = reactors.add();
                all.add(new GatewayReactor(reactor, store.on(reactor)));
            }
            Runnable endAdministration = administration.start(directory, encryption, () -> {
                // Its failures must not end the gateway.
                NettyReactor reactor = NettyReactor.start(
                        "radosgw-admin", e -> LOG.error("a task of radosgw-admin failed", e), main.clockGuard());
                return new GatewayReactor(reactor, store.on(reactor));
            });
            try {
                service.serve(all);
            } finally {
                endAdministration.run();
            }
        }
    }
}
