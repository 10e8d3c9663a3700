package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A simulated cluster with the gateway's pools, on which a test starts and kills gateways. */
abstract class GatewayStoreScenario {
    static final String CONTROL = "default.rgw.control";
    static final Bytes NOTICES = Bytes.of("notices");
    static final Map<Bytes, Bytes> OLD_SHARD = Map.of(Bytes.of("\0s"), Bytes.ofHex("01000000"));

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    final Simulation simulation = new Simulation(1);
    final SimCluster cluster = new SimCluster(
            simulation,
            3,
            new TreeMap<>(Map.of(
                    "osd pool default size", "1", "osd pool default min size", "1", "mon allow pool delete", "true")));
    final Rados operator;
    private int processes;

    /** The grace period of garbage in the gateways that start from now on. */
    Duration garbageDelay = Duration.ofHours(2);

    GatewayStoreScenario() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        operator = get(cluster.connect(new SimHost(simulation, "client.operator")));
        get(GatewayWorkload.createPools(operator));
    }

    /** A process that has opened the store, but none of its tables. */
    class StoreUser {
        final SimHost host = new SimHost(simulation, "rgw." + processes++);
        final RadosEnvironment environment = cluster.network().environment(host);
        final RadosStore store = get(cluster.client(host)
                .environment(environment)
                .connectAsync()
                .thenCompose(rados ->
                        RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT.withShardBytes(12 << 10))));

        /** Kills the process after so many events of the simulation. Returns false if a task has ended before. */
        boolean diesDuring(CompletableFuture<?> task, int events) {
            for (int i = 0; i < events && !task.isDone(); i++) {
                simulation.step();
            }
            host.crash();
            simulation.runFor(Duration.ofMillis(200));
            assertThat(task).isNotCompletedExceptionally();
            return !task.isDone();
        }
    }

    final class Gateway extends StoreUser {
        final GatewayStorageLayer layer = get(
                GatewayStorageLayer.open(store, host, environment.random(), garbageDelay, EncryptionSettings.DEFAULT));
    }

    final <T> T get(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, PATIENCE)).isTrue();
        return future.join();
    }

    final AsyncIoCtx pool(String name) {
        return get(operator.async().ioCtx(name)).async();
    }

    final List<String> names(AsyncIoCtx pool) {
        return get(GatewayWorkload.names(pool, ObjectCursor.START, new ArrayList<>()));
    }

    /** Creates an empty table as release 0.1 does, without a mark. */
    final void createOldTable(String pool, String table) {
        get(pool(pool).setOmap(Bytes.of("table." + table), OLD_SHARD));
    }

    /** Replaces some of the gateway's pools with empty ones. */
    final void lose(String... pools) {
        Stream.of(pools).forEach(name -> get(operator.async().deletePool(name)));
        get(GatewayWorkload.createPools(operator));
    }

    final void command(String prefix, Object... arguments) {
        get(operator.async().monCommand(MonCommandJson.json(prefix, arguments))).orThrow();
    }

    /** Makes a pool full, and uses up the allowance that the PG of an object has for omap entries. */
    final void fill(String pool, Bytes object) {
        get(pool(pool).writeFull(Bytes.of("filler"), Bytes.zeros(2)));
        command("osd pool set-quota", "pool", pool, "field", "max_bytes", "val", "1");
        simulation.runFor(Duration.ofSeconds(30));
        AsyncIoCtx io = get(operator.async().ioCtx(pool)).withFullTry().async();
        byte key = 0;
        for (int size = 1 << 20; size > 0; ) {
            var pair = Map.of(Bytes.wrap(new byte[] {0, key++}), Bytes.zeros(size));
            size /= get(io.setOmap(object, pair).handle((_, error) -> error == null)) ? 1 : 2;
        }
    }
}
