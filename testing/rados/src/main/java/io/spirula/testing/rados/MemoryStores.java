package io.spirula.testing.rados;

import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.host.daemon.HostedDaemon;
import io.spirula.host.setup.NewCluster;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.osd.daemon.OsdDaemon;
import io.spirula.osd.daemon.OsdRunner;
import io.spirula.osd.store.memory.MemoryStore;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Stores in memory, which need neither files nor native libraries. */
final class MemoryStores implements ClusterStores {
    private final Map<EntityName, MemoryKeyValueStore> monitors = new ConcurrentHashMap<>();
    private final Map<EntityName, MemoryStore.CommittedContents> osds = new ConcurrentHashMap<>();

    @Override
    public NewCluster identity(NewCluster fresh) {
        return fresh;
    }

    @Override
    public HostedDaemon.Main monitor(
            ClusterBlueprint cluster,
            Config config,
            MonMain.ManagerProvider manager,
            Consumer<Supplier<MonState>> started) {
        MemoryKeyValueStore store = monitors.computeIfAbsent(config.name(), _ -> {
            var empty = new MemoryKeyValueStore();
            MonDaemon.makeStore(empty, cluster.monMap(Instant.now()), cluster.keyring());
            return empty;
        });
        return owner -> MonMain.hostInMemory(owner, config, store, manager, started);
    }

    @Override
    public HostedDaemon.Main osd(ClusterBlueprint cluster, Config config) {
        MemoryStore.CommittedContents contents = osds.computeIfAbsent(config.name(), name -> {
            var empty = new MemoryStore.CommittedContents();
            try (var store = new MemoryStore(empty, _ -> {})) { // Closing it commits.
                OsdDaemon.makeStore(
                        store, cluster.fsid(), Integer.parseInt(name.id()), Uuid.random(new SecureRandom()), () -> {});
            }
            return empty;
        });
        return owner -> OsdRunner.hostInMemory(owner, config, contents);
    }

    @Override
    public void erase(EntityName monitor) {
        monitors.remove(monitor);
    }
}
