package io.spirula.mgr.rbd;

import io.spirula.common.config.Config;
import io.spirula.common.control.ManagerModules;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.mgr.ImageLoad;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.ModuleStore;
import io.spirula.mgr.cluster.MonitorClient;
import io.spirula.mgr.module.ManagerCommands;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.progress.Progress;
import io.spirula.mgr.session.DaemonServer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The module {@code rbd_support}: tasks that remove images, schedules of mirror snapshots, and metrics of images. */
public final class RbdSupportModule implements ManagerModule {
    private final ClusterView cluster;
    private final DaemonServer daemons;
    private final Reactor reactor;
    private final ImageClient client;
    private final TaskCommands tasks;
    private final ScheduleCommands schedules;
    private final SnapshotScheduler snapshots;
    private final ImageMetrics metrics;

    public RbdSupportModule(
            Images.Connector connector,
            ClusterView cluster,
            MonitorClient monitor,
            Progress progress,
            DaemonServer daemons,
            Config config,
            Reactor reactor,
            RandomGenerator random) {
        this.cluster = cluster;
        this.daemons = daemons;
        this.reactor = reactor;
        ModuleStore store = new ModuleStore(cluster, monitor);
        client = new ImageClient(connector, cluster, monitor, config, reactor);
        tasks = new TaskCommands(client, cluster, progress, config, reactor, random);
        schedules = new ScheduleCommands(client, cluster, monitor, store, reactor.clock());
        snapshots = new SnapshotScheduler(
                client, store, config, reactor.clock(), text -> monitor.log(LogEntry.Level.WARN, text));
        metrics = new ImageMetrics(config, reactor, client::names);
    }

    /** Returns the I/O counters of the rbd images that are exported to Prometheus. */
    public List<ImageMetrics.Sample> samples() {
        return metrics.samples();
    }

    @Override
    public void register(ManagerCommands commands) {
        tasks.register(commands);
        schedules.register(commands);
    }

    @Override
    public void tick() {
        tasks.tick();
        snapshots.tick();
        boolean counts = cluster.mgrMap().modules().contains(ManagerModules.PROMETHEUS);
        Map<Long, String> pools = counts ? cluster.osdMap().poolNames() : Map.of();
        daemons.countImages(metrics.tick(pools, client.pools()::containsKey), this::reported);
    }

    private void reported(List<ImageLoad> loads) {
        reactor.execute(() -> metrics.add(loads));
    }

    @Override
    public void pause() {
        client.stop();
    }

    @Override
    public void deactivate() {
        metrics.clear();
        daemons.countImages(Set.of(), loads -> {});
    }
}
