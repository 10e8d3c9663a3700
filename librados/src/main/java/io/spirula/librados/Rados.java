package io.spirula.librados;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of one cluster, connected. Safe to share among threads; one for a process is enough.
 *
 * <pre>{@code
 * try (Rados rados = Rados.builder().conf(Path.of("/etc/ceph/ceph.conf")).connect()) {
 *     IoCtx io = rados.ioCtx("data");
 *     io.writeFull("greeting", "hello".getBytes(UTF_8));
 * }
 * }</pre>
 */
public final class Rados implements AutoCloseable {
    final RadosClient client;
    /**
     * The asynchronous client that the blocking methods call and wait for. Its futures complete on the reactor instead
     * of the application's executor. Otherwise a call from the executor's only thread would deadlock.
     */
    private final AsyncRados async;

    private Rados(RadosClient client) {
        this.client = client;
        async = new AsyncRados(client, null);
    }

    public static RadosBuilder builder() {
        return new RadosBuilder();
    }

    static Rados connect(Config config, @Nullable RadosEnvironment environment, @Nullable Executor callbacks) {
        SilentSlf4j.start();
        RadosClient client = new RadosClient(config, environment, callbacks);
        try {
            return client.await(() -> connect(client, null), client.settings.connectTimeout);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    static CompletableFuture<Rados> connectAsync(
            Config config, @Nullable RadosEnvironment environment, @Nullable Executor callbacks) {
        SilentSlf4j.start();
        return connect(new RadosClient(config, environment, callbacks), callbacks);
    }

    private static CompletableFuture<Rados> connect(RadosClient client, @Nullable Executor callbacks) {
        return client.call(() -> client.connect().thenApply(map -> new Rados(client)), callbacks);
    }

    /** Returns the same client with asynchronous calls. */
    public AsyncRados async() {
        return new AsyncRados(client, client.callbacks);
    }

    private <T> T await(Supplier<CompletableFuture<T>> start) {
        return client.awaitMonitors(start);
    }

    /** Returns the cluster's id. */
    public Uuid fsid() {
        return client.osdMap().fsid();
    }

    /** Returns this client's global id, which the monitors assign. Ceph: rados_get_instance_id. */
    public long instanceId() {
        return client.globalId();
    }

    OsdMap latestOsdMap() {
        return await(async::latestOsdMap);
    }

    /**
     * Waits until this client knows all pools and snapshots that the cluster has now. Ceph:
     * rados_wait_for_latest_osdmap.
     */
    public void waitForLatestOsdMap() {
        latestOsdMap();
    }

    // Pools.

    /**
     * Returns the I/O context for a pool.
     *
     * @throws RadosException with ENOENT if the pool does not exist
     */
    public IoCtx ioCtx(String pool) {
        return await(() -> async.ioCtx(pool));
    }

    public IoCtx ioCtx(long poolId) {
        return await(() -> async.ioCtx(poolId));
    }

    /** Returns the names of all pools, in the order of their ids. */
    public List<String> pools() {
        return List.copyOf(client.osdMap().poolNames().values());
    }

    /**
     * Returns a pool's id.
     *
     * @throws RadosException with ENOENT if the pool does not exist
     */
    public long poolId(String name) {
        return await(() -> async.poolId(name));
    }

    /**
     * Creates a replicated pool with the cluster's default settings.
     *
     * @throws RadosException with EEXIST if it exists
     */
    public void createPool(String name) {
        await(() -> async.createPool(name));
    }

    /**
     * Deletes a pool with all its objects.
     *
     * @throws RadosException with EPERM if the cluster does not allow it (mon_allow_pool_delete)
     */
    public void deletePool(String name) {
        await(() -> async.deletePool(name));
    }

    // The cluster.

    public ClusterStat clusterStat() {
        return await(async::clusterStat);
    }

    /** Returns pools' statistics by name, as the OSDs last reported them. */
    public PoolUsage poolUsage(Collection<String> pools) {
        return await(() -> async.poolUsage(pools));
    }

    /**
     * Runs a command on the monitors: a JSON object such as {@code {"prefix": "osd stat"}}. The result may be an error:
     * see {@link CommandResult#orThrow}.
     */
    public CommandResult monCommand(String json, Bytes input) {
        return await(() -> async.monCommand(json, input));
    }

    public CommandResult monCommand(String json) {
        return monCommand(json, Bytes.EMPTY);
    }

    public CommandResult osdCommand(int osd, String json, Bytes input) {
        return await(() -> async.osdCommand(osd, json, input));
    }

    /** Runs a command on the primary OSD of a placement group. */
    public CommandResult pgCommand(PgId pg, String json, Bytes input) {
        return await(() -> async.pgCommand(pg, json, input));
    }

    /** Runs a command of the active manager's modules. */
    public CommandResult mgrCommand(String json, Bytes input) {
        return await(() -> async.mgrCommand(json, input));
    }

    /** Runs a command of the active manager's process itself, like {@code ceph tell mgr}. */
    public CommandResult tellManager(String json, Bytes input) {
        return await(() -> async.tellManager(json, input));
    }

    /** Sends a command directly to one monitor, given by its name or rank, like {@code ceph tell mon.a}. */
    public CommandResult tellMonitor(String monitor, String json, Bytes input) {
        return await(() -> async.tellMonitor(monitor, json, input));
    }

    /** Closes the client. In-flight operations fail with ESHUTDOWN. */
    @Override
    public void close() {
        client.close();
    }
}
