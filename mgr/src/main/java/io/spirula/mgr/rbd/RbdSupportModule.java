package io.spirula.mgr.rbd;

import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.mgr.session.DaemonServer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The module {@code rbd_support}: tasks that remove images, schedules of mirror snapshots and trash purges, and metrics
 * of images.
 */
public final class RbdSupportModule implements ManagerModule {
    private static final int MOST_DETAILS = 20;

    private final ClusterView cluster;
    private final DaemonServer daemons;
    private final Reactor reactor;
    private final RbdModuleConnection client;
    private final RbdTaskCommands tasks;
    private final List<ScheduleCommands> schedules;
    private final TrashPurgeScheduler purges;
    private final MirrorSnapshotScheduler snapshots;
    private final ImageMetrics metrics;

    public RbdSupportModule(
            RbdBackend.RbdBackendFactory connector,
            ClusterView cluster,
            LocalMonitorClient monitor,
            ProgressTracker progress,
            DaemonServer daemons,
            Config config,
            Reactor reactor,
            RandomGenerator random) {
        this.cluster = cluster;
        this.daemons = daemons;
        this.reactor = reactor;
        ModuleConfigKeyStore store = new ModuleConfigKeyStore(cluster, monitor);
        client = new RbdModuleConnection(connector, cluster, monitor, config, reactor);
        tasks = new RbdTaskCommands(client, cluster, progress, config, reactor, random);
        schedules = Stream.of(ScheduleStore.Kind.values())
                .map(kind -> new ScheduleCommands(kind, client, cluster, monitor, store, reactor.clock()))
                .toList();
        purges = new TrashPurgeScheduler(client, store, reactor);
        snapshots = new MirrorSnapshotScheduler(
                client, store, config, reactor, text -> monitor.log(LogEntry.Level.WARN, text));
        metrics = new ImageMetrics(config, reactor, client::names);
    }

    public RbdModuleConnection connection() {
        return client;
    }

    /** Returns the I/O counters of the rbd images that are exported to Prometheus. */
    public List<ImageMetrics.ImageIoSample> samples() {
        return metrics.samples();
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        tasks.register(commands);
        schedules.forEach(ofKind -> ofKind.register(commands));
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        List<String> failures = Stream.of(tasks.failures(), purges.failures(), snapshots.failures())
                .flatMap(lines -> lines)
                .toList();
        if (!failures.isEmpty()) {
            checks.accept(new HealthCheck(
                    "RBD_TASK_FAILING",
                    HealthCheck.WARN,
                    failures.size() + " background task(s) on rbd images are failing",
                    failures.size(),
                    failures.stream().limit(MOST_DETAILS).toList()));
        }
    }

    @Override
    public void tick() {
        tasks.tick();
        snapshots.tick();
        purges.tick();
        boolean counts = cluster.mgrMap().modules().contains(MgrModuleNames.PROMETHEUS);
        Map<Long, String> pools = counts ? cluster.osdMap().poolNames() : Map.of();
        daemons.countImages(metrics.tick(pools, client.pools()::containsKey), this::reported);
    }

    private void reported(List<RbdImageIoStats> loads) {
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
