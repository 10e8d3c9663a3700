package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.GetPoolStats;
import io.spirula.common.message.mon.GetPoolStatsReply;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.mon.StatfsReply;
import io.spirula.common.monclient.MonCommandResult;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.librados.objecter.DaemonCommandClient;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A client of one cluster, with asynchronous calls for pools and commands. Every method returns immediately with a
 * future that fails with a {@link RadosException}, at the latest at the call's deadline. Futures complete where those
 * of {@link AsyncIoCtx} do.
 *
 * @see Rados the same calls, blocking
 */
public final class AsyncRados {
    final RadosClient client;
    private final @Nullable Executor callbacks;

    /**
     * Creates an asynchronous view of a client.
     *
     * @param callbacks completes the futures; null for the reactor
     */
    AsyncRados(RadosClient client, @Nullable Executor callbacks) {
        this.client = client;
        this.callbacks = callbacks;
    }

    private <T> CompletableFuture<T> call(Function<CallFuture<T>, CompletableFuture<T>> start) {
        return client.call(new CallFuture<>(client, callbacks), start);
    }

    CompletableFuture<OsdMap> followClusterTime() {
        return call(call -> client.followClusterTime());
    }

    CompletableFuture<OsdMap> latestOsdMap() {
        return call(call -> client.newestMap());
    }

    /**
     * Completes when this client knows all pools and snapshots that the cluster has now. Ceph:
     * rados_wait_for_latest_osdmap.
     *
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> waitForLatestOsdMap() {
        return call(call -> client.newestMap().thenAccept(map -> {}));
    }

    // Pools.

    /**
     * Returns the I/O context for a pool. Fails with ENOENT if the pool does not exist. Ceph: rados_ioctx_create.
     *
     * @param pool the pool's name
     * @return a future of the I/O context
     */
    public CompletableFuture<IoCtx> ioCtx(String pool) {
        Objects.requireNonNull(pool, "pool");
        return call(call -> idOf(pool).thenApply(id -> ioCtx(id, pool)));
    }

    /**
     * Returns the I/O context for the pool with an id. Fails with ENOENT if the pool does not exist. Ceph:
     * rados_ioctx_create.
     *
     * @param poolId the pool's id
     * @return a future of the I/O context
     */
    public CompletableFuture<IoCtx> ioCtx(long poolId) {
        return call(call -> client.mapWith(map -> map.pool(poolId) != null).thenApply(map -> {
            String name = map.poolName(poolId);
            if (name == null) {
                throw RadosException.of(Errno.ENOENT, "pool " + poolId);
            }
            return ioCtx(poolId, name);
        }));
    }

    private IoCtx ioCtx(long id, String name) {
        return new IoCtx(new AsyncIoCtx(
                client, new AsyncIoCtx.PoolRef(id, name), IoCtxSettings.of(client.settings.operationTimeout), null));
    }

    /**
     * Returns a pool's id. Fails with ENOENT if the pool does not exist. Ceph: rados_pool_lookup.
     *
     * @param name the pool's name
     * @return a future of the pool's id
     */
    public CompletableFuture<Long> poolId(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> idOf(name));
    }

    private CompletableFuture<Long> idOf(String pool) {
        return client.mapWith(map -> map.poolId(pool) >= 0).thenApply(map -> {
            if (map.poolId(pool) < 0) {
                throw RadosException.of(Errno.ENOENT, "pool '" + pool + "'");
            }
            return map.poolId(pool);
        });
    }

    /**
     * Creates a replicated pool with the cluster's default settings. Fails with EEXIST if it exists. Ceph:
     * rados_pool_create.
     *
     * @param name the pool's name
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> createPool(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> client.mapWith(map -> map.poolId(name) < 0)
                .thenCompose(map -> map.poolId(name) >= 0
                        ? CompletableFuture.failedFuture(RadosException.of(Errno.EEXIST, "pool '" + name + "'"))
                        : change(call, PoolOp.CREATE, 0, name)));
    }

    /**
     * Deletes a pool with all its objects. Fails with EPERM if the cluster does not allow it (mon_allow_pool_delete).
     * Ceph: rados_pool_delete.
     *
     * @param name the pool's name
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> deletePool(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> idOf(name).thenCompose(id -> change(call, PoolOp.DELETE, id, name)));
    }

    private CompletableFuture<Void> change(CallFuture<?> call, int op, long pool, String name) {
        return client.changePool(call, op, pool, 0, op == PoolOp.DELETE ? "delete" : name, "pool '" + name + "'")
                .thenAccept(reply -> {});
    }

    // The cluster.

    /**
     * Returns the space and the objects of the whole cluster. Ceph: rados_cluster_stat.
     *
     * @return a future of the usage
     */
    public CompletableFuture<ClusterStat> clusterStat() {
        Uuid fsid = client.osdMap().fsid();
        return call(call -> ask(
                        tid -> new Statfs(tid, 0, fsid, OptionalLong.empty()), "the cluster's usage", StatfsReply.class)
                .thenApply(reply ->
                        new ClusterStat(reply.totalKib(), reply.usedKib(), reply.availableKib(), reply.objects())));
    }

    /**
     * Returns pools' statistics by name, as the OSDs last reported them. Ceph: rados_ioctx_pool_stat.
     *
     * @param pools the pools' names
     * @return a future of the statistics
     */
    public CompletableFuture<PoolUsage> poolUsage(Collection<String> pools) {
        List<String> names = List.copyOf(pools);
        Uuid fsid = client.osdMap().fsid();
        return call(
                call -> ask(tid -> new GetPoolStats(tid, 0, fsid, names), "the pools' usage", GetPoolStatsReply.class)
                        .thenApply(reply -> new PoolUsage(reply.stats(), reply.perPool())));
    }

    private <T> CompletableFuture<T> ask(LongFunction<Message> question, String what, Class<T> answer) {
        return client.monClient
                .request(question, what, client.settings.monitorTimeout)
                .thenApply(answer::cast);
    }

    /**
     * Runs a command on the monitors: a JSON object such as {@code {"prefix": "osd stat"}}. The result may be an error:
     * see {@link CommandResult#orThrow}. Ceph: rados_mon_command.
     *
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> monCommand(String json, Bytes input) {
        return command(
                json,
                input,
                client.settings.monitorTimeout,
                request -> client.monClient.command(List.of(json), input, request.timeout(), request.maySend()));
    }

    /**
     * Runs a command without input on the monitors. Ceph: rados_mon_command.
     *
     * @param json the command as a JSON object with the key {@code prefix}
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> monCommand(String json) {
        return monCommand(json, Bytes.EMPTY);
    }

    /**
     * Runs a command on one OSD, like {@code ceph tell osd.0}. Ceph: rados_osd_command.
     *
     * @param osd the OSD's id
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> osdCommand(int osd, String json, Bytes input) {
        return command(
                json, input, client.settings.operationTimeout, request -> client.daemonCommands.osd(osd, request));
    }

    /**
     * Runs a command on the primary OSD of a placement group. Ceph: rados_pg_command.
     *
     * @param pg the placement group
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> pgCommand(PgId pg, String json, Bytes input) {
        Objects.requireNonNull(pg, "pg");
        return command(
                json,
                input,
                client.settings.operationTimeout,
                request -> client.mapWith(map -> map.pool(pg.pool()) != null)
                        .thenCompose(map -> client.daemonCommands.pg(pg, request)));
    }

    /**
     * Runs a command of the active manager's modules. Ceph: rados_mgr_command.
     *
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> mgrCommand(String json, Bytes input) {
        return managerCommand(json, input, false);
    }

    /**
     * Runs a command of the active manager's process itself, like {@code ceph tell mgr}. Ceph:
     * rados_mgr_command_target.
     *
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> tellManager(String json, Bytes input) {
        return managerCommand(json, input, true);
    }

    private CompletableFuture<CommandResult> managerCommand(String json, Bytes input, boolean tell) {
        return command(json, input, client.settings.monitorTimeout, request -> {
            client.wantManager();
            return client.daemonCommands.manager(request, tell);
        });
    }

    /**
     * Sends a command directly to one monitor, given by its name or rank, like {@code ceph tell mon.a}. Ceph:
     * rados_mon_command_target.
     *
     * @param monitor the monitor's name or rank
     * @param json the command as a JSON object with the key {@code prefix}
     * @param input the command's input, which is often empty
     * @return a future of the command's result
     */
    public CompletableFuture<CommandResult> tellMonitor(String monitor, String json, Bytes input) {
        Objects.requireNonNull(monitor, "monitor");
        return command(json, input, client.settings.monitorTimeout, request -> {
            var map = Objects.requireNonNull(client.monClient.monMap(), "connected");
            return client.daemonCommands.monitor(map, monitor, request);
        });
    }

    private CompletableFuture<CommandResult> command(
            String json,
            Bytes input,
            Duration timeout,
            Function<DaemonCommandClient.Request, CompletableFuture<MonCommandResult>> start) {
        Objects.requireNonNull(json, "json");
        Objects.requireNonNull(input, "input");
        return call(call -> start.apply(new DaemonCommandClient.Request(json, input, timeout, call::mayChange))
                .thenApply(outcome -> new CommandResult(outcome.code(), outcome.status(), outcome.output())));
    }
}
