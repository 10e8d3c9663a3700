package io.spirula.mgr.volumes;

import static io.spirula.common.config.MdsConf.MDS_MAX_SNAPS_PER_DIR;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.UnsupportedFeatureCommands;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LastingFailures;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.module.ModuleCommandQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager module {@code snap_schedule}. Takes and prunes the scheduled snapshots of CephFS directories, one
 * directory of each file system at a time, with the client of the module {@code volumes}. All progress is stored, so
 * the next manager takes a snapshot that this one has missed.
 */
public final class SnapScheduleModule implements ManagerModule {
    private static final Logger LOG = LoggerFactory.getLogger(SnapScheduleModule.class);
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final VolumesModule volumes;
    private final ModuleConfigKeyStore keys;
    private final ClusterView cluster;
    private final Config config;
    private final Reactor reactor;
    private final ModuleCommandQueue waiting;
    private final LastingFailures<String> failures;

    /** The time of the last failure of each directory whose snapshot is owed, by its config-key. */
    private final Map<String, Long> failedNanos = new HashMap<>();

    /** The paths that wait for their turn, by the id of each file system that has a run in flight. */
    private final Map<Integer, Queue<String>> rounds = new HashMap<>();

    /** A number that changes at each pause, after which the results of earlier runs are ignored. */
    private long pauses;

    public SnapScheduleModule(VolumesModule volumes, ModuleConfigKeyStore keys, Config config, Reactor reactor) {
        this.volumes = volumes;
        this.keys = keys;
        this.config = config;
        this.reactor = reactor;
        cluster = keys.cluster();
        waiting = new ModuleCommandQueue(reactor, keys.monitor(), 1);
        failures = new LastingFailures<>(reactor.clock());
    }

    private boolean isEnabled() {
        return cluster.mgrMap().modules().contains(MgrModuleNames.SNAP_SCHEDULE);
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        commands.catalog()
                .specs()
                .filter(spec -> spec.prefix().startsWith(SnapScheduleCommand.PREFIX))
                .forEach(spec ->
                        commands.delegate(spec.prefix(), (call, allowed, reply) -> handle(spec, call, allowed, reply)));
    }

    private void handle(
            CommandSpec spec,
            CommandInvocation call,
            Predicate<Map<String, String>> allowed,
            Consumer<CommandHandlerResult> reply) {
        if (!isEnabled()) {
            reply.accept(UnsupportedFeatureCommands.notEnabled(MgrModuleNames.SNAP_SCHEDULE, call));
            return;
        }
        SnapScheduleCommand command = new SnapScheduleCommand(spec, call, allowed, keys, config);
        waiting.submit(
                call,
                () -> checkSubvolume(call, command.fileSystem())
                        .thenComposeAsync(
                                unused -> {
                                    CommandHandlerResult result =
                                            command.run(reactor.clock().steadyNow(), limit());
                                    return keys.monitor().commit().thenApply(committed -> result);
                                },
                                reactor)
                        .exceptionally(VolumesModule::refused),
                reply);
    }

    /** Refuses a new schedule for a subvolume that does not exist. Other commands also work after its removal. */
    private CompletableFuture<?> checkSubvolume(CommandInvocation call, int fileSystem) {
        if (call.string("subvol").isEmpty() || !call.has("snap_schedule")) {
            return CompletableFuture.allOf();
        }
        CommandInvocation getpath = LocalMonitorClient.call(
                "fs subvolume getpath",
                Map.of("sub_name", call.string("subvol"), "group_name", call.string("group")),
                Bytes.EMPTY,
                call.sender());
        return volumes.withClient(fileSystem, (client, volume) -> client.locate(volume, getpath));
    }

    /** Returns the metadata servers' limit of snapshots in a directory, as far as the central configuration tells. */
    private int limit() {
        return Stream.of("mds", "global")
                .flatMap(section -> cluster.state().options().stream()
                        .filter(o -> o.section().equals(section) && o.name().equals(MDS_MAX_SNAPS_PER_DIR.name())))
                .findFirst()
                .map(option -> config.with(Map.of(option.name(), option.value())))
                .orElse(config)
                .get(MDS_MAX_SNAPS_PER_DIR)
                .intValue();
    }

    @Override
    public void tick() {
        Set<String> owed = new HashSet<>();
        if (isEnabled()) {
            removeOrphans();
            cluster.fsMap().fileSystems().keySet().forEach(id -> beginRound(id, owed));
        }
        failures.retain(owed);
        failedNanos.keySet().retainAll(owed);
    }

    /** Removes the schedules of file systems that are gone. */
    private void removeOrphans() {
        keys.scan(ScheduledDirectory.KEY_PREFIX, (key, value) -> {
            if (cluster.fsMap().fileSystems().keySet().stream()
                    .noneMatch(id -> key.startsWith(ScheduledDirectory.key(id, "/")))) {
                keys.remove(key);
            }
        });
    }

    /** Adds the config-keys of a file system's owed snapshots to {@code owed}, and takes these unless it is busy. */
    private void beginRound(int fileSystem, Set<String> owed) {
        Queue<String> round = new ArrayDeque<>();
        for (String path : ScheduledDirectory.paths(keys, fileSystem)) {
            String key = ScheduledDirectory.key(fileSystem, path);
            try {
                if (ScheduledDirectory.read(keys, fileSystem, path)
                                .due(reactor.clock().steadyNow())
                        == null) {
                    continue;
                }
                Long failed = failedNanos.get(key);
                if (failed == null || reactor.clock().nanoTime() - failed >= RETRY.toNanos()) {
                    round.add(path);
                }
            } catch (CommandException e) {
                failed(fileSystem, path, e);
            }
            owed.add(key);
        }
        if (rounds.putIfAbsent(fileSystem, round) == null) {
            next(fileSystem, round);
        }
    }

    private void next(int fileSystem, Queue<String> round) {
        String path = round.poll();
        if (path == null || !isEnabled() || !cluster.fsMap().fileSystems().containsKey(fileSystem)) {
            rounds.remove(fileSystem);
            return;
        }
        long pausesBefore = pauses;
        Futures.whenDone(
                CompletableFuture.completedFuture(path).thenCompose(same -> run(fileSystem, path)),
                (unused, error) -> reactor.execute(() -> {
                    if (pauses != pausesBefore) {
                        return;
                    }
                    if (error == null) {
                        failures.succeeded(ScheduledDirectory.key(fileSystem, path));
                    } else {
                        failed(fileSystem, path, error);
                    }
                    next(fileSystem, round);
                }));
    }

    private CompletableFuture<?> run(int fileSystem, String path) {
        Instant now = reactor.clock().steadyNow();
        ScheduledDirectory before = ScheduledDirectory.read(keys, fileSystem, path);
        Instant due = before.due(now);
        if (due == null) { // A command has changed the schedules since the round began.
            return CompletableFuture.allOf();
        }
        long pausesBefore = pauses;
        ScheduledSnapshotRun run = new ScheduledSnapshotRun(due, now, before.retention(), limit());
        return volumes.withClient(fileSystem, (client, volume) -> client.withSnapshots(volume, path, run::run))
                .thenAcceptAsync(
                        outcome -> {
                            if (pauses == pausesBefore) {
                                ScheduledDirectory latest = ScheduledDirectory.read(keys, fileSystem, path);
                                latest.with(latest.schedules().stream()
                                                .map(s -> s.due(now) == null ? s : s.after(outcome, now))
                                                .toList())
                                        .write(keys);
                            }
                        },
                        reactor);
    }

    private void failed(int fileSystem, String path, Throwable error) {
        if (cluster.fsMap().fileSystems().containsKey(fileSystem)) {
            String key = ScheduledDirectory.key(fileSystem, path);
            String line = "cannot take or prune the snapshots of " + path + " in file system "
                    + cluster.fsMap().fileSystem(fileSystem).name() + ": "
                    + VolumesModule.refused(error).text();
            if (failedNanos.put(key, reactor.clock().nanoTime()) == null) {
                LOG.warn("{}", line);
            }
            failures.failed(key, line);
        }
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        HealthCheck.warningFor(
                        failures.lines(),
                        "SNAP_SCHEDULE_FAILING",
                        count -> "scheduled snapshots are failing for " + count + " path(s)")
                .ifPresent(checks);
    }

    @Override
    public void pause() {
        pauses++;
        rounds.clear();
        failedNanos.clear();
        failures.retain(Set.of());
        waiting.abort(LocalMonitorClient.NOT_READY);
    }
}
