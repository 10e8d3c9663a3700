package io.spirula.mgr.volumes;

import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.MonConf.MON_ALLOW_POOL_DELETE;

import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.env.Futures;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.stats.PgMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that create, list and remove volumes: file systems with their pools.
 *
 * @param config the monitor's configuration
 */
record VolumeCommands(ClusterView cluster, LocalMonitorClient monitor, PgMap pgMap, Config config) {
    private static final String SURE = "--yes-i-really-mean-it";

    /** Runs a command of the monitors. The future fails if the command does. */
    private CompletableFuture<CommandHandlerResult> run(String prefix, Map<String, Object> arguments) {
        monitor.stageCommand(prefix, arguments);
        return monitor.commit();
    }

    CommandHandlerResult list(CommandInvocation call) {
        FsMap visible = cluster.fsMap().limitedTo(call.sender().caps()::seesFileSystem);
        return CommandOutputFormats.indented(
                Json.list(visible.fileSystems().values(), fs -> Json.object().put("name", fs.name())));
    }

    /**
     * Handles {@code fs volume create}: creates a file system with its pools. If a step fails, the pools are kept, and
     * repeating the command completes the volume.
     */
    CompletableFuture<CommandHandlerResult> create(CommandInvocation call) {
        String name = call.string("name");
        if (!call.string("meta_pool").isEmpty() || !call.string("data_pool").isEmpty()) {
            refuseIf(call.string("data_pool").isEmpty(), Errno.EINVAL, "data pool name isn't passed");
            refuseIf(call.string("meta_pool").isEmpty(), Errno.EINVAL, "metadata pool name isn't passed");
            return createOn(name, call.string("meta_pool"), call.string("data_pool"));
        }
        String metadata = "cephfs." + name + ".meta";
        String data = "cephfs." + name + ".data";
        FsMap map = cluster.fsMap();
        MdsMap existing = map.fileSystems().get(map.idOf(name));
        if (existing != null && !pool(existing.metadataPool()).equals(metadata)) {
            throw new CommandException(Errno.EINVAL, "filesystem already exists with name '" + name + "'");
        }
        return run("osd pool create", Map.of("pool", metadata))
                // Beside a data pool for S3, a bulk pool would take most PGs even while it is empty.
                .thenCompose(o -> run(
                        "osd pool create",
                        Map.of(
                                "pool",
                                data,
                                "bulk",
                                cluster.osdMap().poolId(S3Pools.defaultDataPool(cluster.osdMap())) < 0)))
                .thenCompose(o -> createOn(name, metadata, data));
    }

    private CompletableFuture<CommandHandlerResult> createOn(String name, String metadata, String data) {
        return run("fs new", Map.of("fs_name", name, "metadata", metadata, "data", data))
                .thenApply(o -> CommandHandlerResult.text("Volume created successfully (no MDS daemons created)"));
    }

    /** Renames the file system of a volume. Idempotent: also succeeds if it has already been renamed. */
    CompletableFuture<CommandHandlerResult> renameFileSystem(CommandInvocation call) {
        refuseIf(
                !call.flag("yes_i_really_mean_it"),
                Errno.EPERM,
                "WARNING: This will rename the filesystem and possibly its pools. It is a potentially disruptive"
                        + " operation, clients must mount the file system with the new name. Add " + SURE
                        + " if you are sure you wish to continue.");
        String from = call.string("vol_name");
        String to = call.string("new_vol_name");
        return run("fs rename", Map.of("fs_name", from, "new_fs_name", to, "yes_i_really_mean_it", true))
                .exceptionally(error -> {
                    Throwable cause = Futures.cause(error);
                    if (cause instanceof CommandException r) {
                        throw new CommandException(
                                r.errno(), "Failed to rename file system '" + from + "' to '" + to + "'; " + r.text());
                    }
                    throw new CompletionException(cause);
                });
    }

    private String pool(long id) {
        return String.valueOf(cluster.osdMap().poolName(id));
    }

    CompletableFuture<CommandHandlerResult> remove(CommandInvocation call) {
        String name = call.string("vol_name");
        refuseIf(
                !call.string("yes-i-really-mean-it").equals(SURE),
                Errno.EPERM,
                "WARNING: this will *PERMANENTLY DESTROY* all data stored in the filesystem '" + name
                        + "'. If you are *ABSOLUTELY CERTAIN* that is what you want, re-issue the command followed by "
                        + SURE + ".");
        refuseIf(
                !config.get(MON_ALLOW_POOL_DELETE),
                Errno.EPERM,
                "pool deletion is disabled; you must first set the mon_allow_pool_delete config option to true"
                        + " before volumes can be deleted");
        FsMap map = cluster.fsMap();
        MdsMap fs = orMissing(map.fileSystems().get(map.idOf(name)), "volume " + name + " doesn't exist");
        String metadata = pool(fs.metadataPool());
        List<String> data = fs.dataPools().stream().map(this::pool).toList();
        CompletableFuture<CommandHandlerResult> steps = run(
                        "fs fail", Map.of("fs_name", name, "yes_i_really_mean_it", true))
                .thenCompose(o -> run("fs rm", Map.of("fs_name", name, "yes_i_really_mean_it", true)));
        for (String pool : Stream.concat(Stream.of(metadata), data.stream()).toList()) {
            steps = steps.thenCompose(
                    o -> run("osd pool rm", Map.of("pool", pool, "pool2", pool, "yes_i_really_really_mean_it", true)));
        }
        return steps.thenApply(o -> CommandHandlerResult.output(
                "metadata pool: " + metadata + " data pool: ['" + String.join("', '", data) + "'] removed\n"));
    }

    CommandHandlerResult info(
            CommandInvocation call, MdsMap fs, List<String> monitors, SubvolumeBackend.@Nullable VolumeUsage usage) {
        Function<Long, Object> size = bytes -> call.flag("human_readable") ? NumberFormats.inWidth(bytes, 5) : bytes;
        Function<Long, Object> pool = id -> {
            PoolSpaceUsage space = PoolSpaceUsage.of(cluster.osdMap(), pgMap.digest(), id);
            return Json.object()
                    .put("avail", size.apply(space.available()))
                    .put("name", pool(id))
                    .put("used", size.apply(space.used()));
        };
        Json json = Json.object().put("mon_addrs", monitors);
        if (usage != null) {
            json.put("pending_subvolume_deletions", usage.pendingDeletions());
        }
        json.put(
                "pools",
                Json.object()
                        .put("data", Json.list(fs.dataPools(), pool))
                        .put("metadata", List.of(pool.apply(fs.metadataPool()))));
        return CommandOutputFormats.indented(usage == null ? json : json.put("used_size", size.apply(usage.bytes())));
    }
}
