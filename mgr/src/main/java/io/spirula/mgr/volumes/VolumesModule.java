package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.config.Config;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LastingFailures;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.module.ModuleCephxKey;
import io.spirula.mgr.module.ModuleCommandQueue;
import io.spirula.mgr.stats.PgMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager module {@code volumes}. Runs the commands for CephFS volumes and subvolumes, which are listed in
 * {@code commands.tsv}. In the background it copies the files of subvolume clones and purges removed subvolumes.
 */
public final class VolumesModule implements ManagerModule {
    private static final Logger LOG = LoggerFactory.getLogger(VolumesModule.class);
    private static final Pattern COMMANDS = Pattern.compile("fs (volume|subvolume|subvolumegroup|clone) .*|fs quiesce");
    private static final CommandHandlerResult NOT_READY =
            CommandHandlerResult.refused(Errno.EAGAIN, "the volumes module is not ready, try again");

    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final Config config;
    private final Reactor reactor;
    private final VolumeCommands volumes;
    private final ModuleCephxKey moduleKey;
    private final ModuleCommandQueue waiting;
    private final LastingFailures<Integer> failures;

    /**
     * The ids of the file systems that need no further background job to copy clones or purge the trash. A last job may
     * still be running.
     */
    private final Set<Integer> settled = new TreeSet<>();

    /** The ids of the file systems with a background clone or purge job in flight. */
    private final Set<Integer> working = new TreeSet<>();

    private final SubvolumeBackend.@Nullable SubvolumeBackendFactory connector;
    private @Nullable SubvolumeBackend subvolumes;

    /** The cephx key and the monmap epoch with which {@link #subvolumes} was connected. */
    private List<Object> connectedWith = List.of();

    /**
     * Creates the module {@code volumes}.
     *
     * @param connector creates the CephFS client; if null, the commands that need one are refused
     * @param config the monitor's configuration
     */
    public VolumesModule(
            SubvolumeBackend.@Nullable SubvolumeBackendFactory connector,
            ClusterView cluster,
            LocalMonitorClient monitor,
            PgMap pgMap,
            Config config,
            Reactor reactor) {
        this.connector = connector;
        this.cluster = cluster;
        this.monitor = monitor;
        this.config = config;
        this.reactor = reactor;

        // No concurrency limit here: the backend serializes the commands of each volume.
        waiting = new ModuleCommandQueue(reactor, monitor, Integer.MAX_VALUE);
        failures = new LastingFailures<>(reactor.clock());
        volumes = new VolumeCommands(cluster, monitor, pgMap, config);
        moduleKey = new ModuleCephxKey(cluster, monitor, MgrModuleIdentity.VOLUMES);
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        commands.catalog()
                .specs()
                .filter(spec -> COMMANDS.matcher(spec.prefix()).matches())
                .forEach(spec ->
                        commands.delegate(spec.prefix(), (call, allowed, reply) -> handle(spec, call, allowed, reply)));
    }

    private void handle(
            CommandSpec spec,
            CommandInvocation call,
            Predicate<Map<String, String>> allowed,
            Consumer<CommandHandlerResult> reply) {
        String volume = call.string(spec.prefix().equals("fs volume create") ? "name" : "vol_name");
        if (!spec.prefix().equals("fs volume ls")) {
            requireFileSystem(spec, call, volume);
            requireFileSystem(spec, call, call.string("new_vol_name", volume));
        }
        if (!cluster.isActive()) {
            reply.accept(NOT_READY);
            return;
        }
        waiting.submit(
                call,
                () -> CompletableFuture.completedFuture(call)
                        .thenCompose(same -> run(call, allowed))
                        .exceptionally(VolumesModule::refused),
                reply);
    }

    /** Checks the sender's limit to some file systems, because the module itself works with all capabilities. */
    static void requireFileSystem(CommandSpec spec, CommandInvocation call, String name) {
        MonCaps caps = call.sender().caps();
        refuseIf(
                spec.isWrite() && caps.allows("fs", "w") ? !caps.changesFileSystem(name) : !caps.seesFileSystem(name),
                Errno.EPERM,
                "Permission denied: '" + CommandInvocation.shown(name) + "'");
    }

    static CommandHandlerResult refused(Throwable error) {
        Throwable cause = Futures.cause(error);
        if (cause instanceof CommandException r) {
            return CommandHandlerResult.refused(r.errno(), CommandInvocation.shown(r.text()));
        }
        LOG.warn("a command for volumes has failed", cause);
        return CommandHandlerResult.refused(Errno.EIO, CommandInvocation.shown(cause.toString()));
    }

    private CompletableFuture<CommandHandlerResult> run(
            CommandInvocation call, Predicate<Map<String, String>> allowed) {
        refuseIf(!call.string("earmark").isEmpty(), Errno.EOPNOTSUPP, "earmarks of subvolumes are not supported");
        refuseIf(
                call.has("normalization") || call.has("casesensitive") && !call.flag("casesensitive"),
                Errno.EOPNOTSUPP,
                "case-insensitive directories and the normalization of names are not supported");
        return switch (call.prefix()) {
            case "fs volume ls" -> CompletableFuture.completedFuture(volumes.list(call));
            case "fs volume create" -> volumes.create(call);
            case "fs volume rm" -> volumes.remove(call);
            case "fs volume rename" ->
                volumes.renameFileSystem(call)
                        .thenCompose(o -> monitor.submit(new MonitorStateChange.RenameVolumePools(call)));
            default -> {
                String name = call.string("vol_name");
                int id = cluster.fsMap().idOf(name);
                refuseIf(id == FsMap.NONE, Errno.ENOENT, "FS '" + name + "' not found");
                MdsMap fs = cluster.fsMap().fileSystem(id);
                yield withClient(id, (client, volume) -> run(call, allowed, fs, client, volume));
            }
        };
    }

    /** Starts work with the client of file systems. The future fails at once if the work could only wait. */
    <T> CompletableFuture<T> withClient(
            int id, BiFunction<SubvolumeBackend, SubvolumeBackend.Volume, CompletableFuture<T>> work) {
        SubvolumeBackend.Volume volume = volume(id);
        return CompletableFuture.completedFuture(id)
                .thenCompose(same -> {
                    MdsMap fs = cluster.fsMap().fileSystem(id);
                    refuseIf(
                            connector == null,
                            Errno.EOPNOTSUPP,
                            "this manager was started without a client of file systems");
                    refuseIf(
                            fs.up().isEmpty(),
                            Errno.EAGAIN,
                            "FS '" + fs.name() + "' has no metadata server: start one, and try again");
                    return moduleKey.created();
                })
                .thenCompose(created -> {
                    SubvolumeBackend client = subvolumes();
                    if (client == null) {
                        throw new CommandException(Errno.EAGAIN, NOT_READY.text());
                    }
                    return work.apply(client, volume);
                });
    }

    private CompletableFuture<CommandHandlerResult> run(
            CommandInvocation call,
            Predicate<Map<String, String>> allowed,
            MdsMap fs,
            SubvolumeBackend client,
            SubvolumeBackend.Volume volume) {
        return switch (call.prefix()) {
            case "fs volume info" ->
                client.usage(volume)
                        .thenApplyAsync(
                                usage -> volumes.info(call, fs, volume.monitors(), usage.orElse(null)), reactor);
            case "fs subvolume authorize", "fs subvolume deauthorize", "fs subvolume authorized_list" ->
                client.locate(volume, call)
                        .thenComposeAsync(
                                place -> {
                                    if (call.prefix().equals("fs subvolume authorize")) {
                                        unisolated()
                                                .requireNoNewLeak(
                                                        call,
                                                        place,
                                                        String.valueOf(volume.pools()
                                                                .get(fs.dataPools()
                                                                        .getFirst())));
                                    }
                                    return monitor.submit(new MonitorStateChange.RunSubvolumeAuthCommand(call, place));
                                },
                                reactor);
            case "fs subvolume create", "fs subvolume rm", "fs subvolume snapshot rm", "fs subvolume snapshot clone" ->
                client.run(volume, call)
                        .whenCompleteAsync(
                                (outcome, error) -> {
                                    if (error != null || !call.prefix().endsWith("create")) {
                                        settled.remove(volume.id());
                                        tick();
                                    }
                                },
                                reactor);
            case "fs quiesce" -> new QuiesceCommand(call, allowed).run(client, volume, fs);
            default -> client.run(volume, call);
        };
    }

    private UnisolatedSubvolumes unisolated() {
        return new UnisolatedSubvolumes(cluster.state().keys());
    }

    private SubvolumeBackend.Volume volume(int id) {
        List<String> monitors = cluster.monMap().members().stream()
                .map(m -> m.addrs().front().hostPort())
                .toList();
        return new SubvolumeBackend.Volume(id, cluster.osdMap().poolNames(), monitors);
    }

    /**
     * Returns the subvolume backend, or null if the module has no cephx key or no connector. Reconnects if the key or
     * the monmap has changed.
     */
    private @Nullable SubvolumeBackend subvolumes() {
        CryptoKey key = moduleKey.committed();
        if (key == null || connector == null) {
            return null;
        }
        List<Object> current = List.of(key, cluster.monMap().epoch());
        if (subvolumes == null || !current.equals(connectedWith)) {
            disconnect();
            connectedWith = current;
            subvolumes = connector.connect(moduleKey.config(config, key), reactor.clock());
        }
        return subvolumes;
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        HealthCheck.warningFor(
                        failures.lines(),
                        "SUBVOLUME_TASK_FAILING",
                        count -> "clones or removals of subvolumes are failing in " + count + " file system(s)")
                .ifPresent(checks);
        unisolated().check().ifPresent(checks);
    }

    /** Starts a background clone and purge job for each active file system that may have such work. */
    @Override
    public void tick() {
        failures.retain(cluster.fsMap().fileSystems().keySet());
        if (subvolumes != null) {
            subvolumes.retain(cluster.fsMap().fileSystems().keySet());
        }
        cluster.fsMap().fileSystems().forEach((id, fs) -> {
            SubvolumeBackend client = cluster.isActive() ? subvolumes() : null;
            if (client != null
                    && fs.count(MdsState.ACTIVE) > 0
                    && !fs.isDegraded()
                    && !working.contains(id)
                    && settled.add(id)) {
                work(client, id, fs.name());
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // After an error, a later tick begins again.
    private void work(SubvolumeBackend client, int id, String name) {
        working.add(id);
        client.work(volume(id))
                .whenComplete((done, error) -> reactor.execute(() -> {
                    working.remove(id);
                    if (error != null) {
                        String line = "cannot copy the clones or empty the trash of file system " + name + ": "
                                + refused(error).text();
                        LOG.info("{}", line);
                        failures.failed(id, line);
                        settled.remove(id);
                        return;
                    }
                    failures.succeeded(id);
                    if (!done || !settled.contains(id)) {
                        settled.remove(id);
                        tick();
                    }
                }));
    }

    private void disconnect() {
        if (subvolumes != null) {
            subvolumes.close();
            subvolumes = null;
        }
    }

    /**
     * Forgets the clone and purge jobs in flight. A stopped module gets no completion callbacks, so these jobs would
     * otherwise count as running forever.
     */
    @Override
    public void stop() {
        working.clear();
    }

    @Override
    public void pause() {
        disconnect();
        settled.clear();
        failures.retain(Set.of());
        waiting.abort(NOT_READY);
    }
}
