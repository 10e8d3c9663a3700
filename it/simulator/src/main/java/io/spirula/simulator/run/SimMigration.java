package io.spirula.simulator.run;

import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosException;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * An administrator who moves the S3 data from copies to an erasure code and back, and repeats the command until it
 * succeeds. The command is sometimes killed. The gateways do not poll the placement, so they use the old pool for as
 * long as their leases permit.
 */
final class SimMigration {
    static final String CODED = "s3-2-2";
    static final int SHARDS = 4;

    private final SimCluster cluster;
    private final SimHost host;
    private final RandomGenerator random;
    private final GatewayWorkload work;
    private int movesLeft;
    private int killsLeft;
    private String lastLine = "";

    SimMigration(SimCluster cluster, RandomGenerator random, GatewayWorkload work, int moves) {
        this.cluster = cluster;
        this.random = random;
        this.work = work;
        host = new SimHost(
                cluster.simulation(), "migration." + cluster.operator().name()); // It has all rights.
        movesLeft = moves;
        killsLeft = random.nextInt(1, 5);
    }

    static CompletableFuture<Void> createPool(Rados operator) {
        List<String> profile = List.of("k=2", "m=2", "crush-failure-domain=osd");
        return AsyncLoop.each(
                List.of(
                        MonCommandJson.json("osd erasure-code-profile set", "name", CODED, "profile", profile),
                        MonCommandJson.json(
                                "osd pool create",
                                "pool",
                                CODED,
                                "pg_num",
                                2,
                                "pool_type",
                                "erasure",
                                "erasure_code_profile",
                                CODED)),
                command -> operator.async().monCommand(command).thenAccept(result -> result.orThrow()));
    }

    /** Opens the store as a new process on a host. */
    static CompletableFuture<GatewayStorageLayer> open(SimCluster cluster, SimHost host) {
        RadosEnvironment environment = cluster.network().environment(host);
        return cluster.client(host)
                .environment(environment)
                .connectAsync()
                .thenCompose(rados -> RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT))
                .thenCompose(store -> GatewayStorageLayer.open(
                        store, host, environment.random(), SimGateway.GARBAGE_DELAY, EncryptionSettings.DEFAULT));
    }

    void start() {
        host.schedule(Duration.ofMillis(random.nextInt(1000, 6000)), this::runCommand);
    }

    private String otherPool() {
        return work.dataPool.equals(CODED) ? GatewayPools.DATA : CODED;
    }

    private void runCommand() {
        CompletableFuture<Void> command = open(cluster, host)
                .thenCompose(gateway -> PoolMigration.plan(
                        gateway.metadata(),
                        gateway.storage(),
                        gateway.ids(),
                        gateway.background(),
                        PoolMigration.STANDARD,
                        otherPool(),
                        this::printed))
                .thenCompose(migration -> migration.run(Duration.ZERO));
        cluster.simulation().whenDone(command, (_, error) -> {
            if (error == null) {
                work.dataPool = otherPool();
                movesLeft--;
            } else if (Futures.cause(error) instanceof StoreException
                    || Futures.cause(error) instanceof RadosException) {
                lastLine = error.toString();
            } else {
                throw new SimulationFailure("the migration fails: " + error, error);
            }
            host.execute(this::exit);
        });
    }

    private void printed(String line) {
        lastLine = line;
        if (killsLeft > 0 && random.nextInt(3) == 0) {
            killsLeft--;
            host.schedule(Duration.ofMillis(random.nextInt(1 << random.nextInt(5, 12))), this::exit);
        }
    }

    private void exit() {
        host.crash();
        if (!isDone()) {
            cluster.later(Duration.ZERO, () -> {
                host.restart();
                start();
            });
        }
    }

    boolean isDone() {
        return movesLeft == 0;
    }

    /** Checks that the pool that the data has left last is empty, and lets the gateways read the placement. */
    CompletableFuture<Void> requireEmptySource(Rados operator) {
        return operator.async()
                .ioCtx(otherPool())
                .thenCompose(io -> GatewayWorkload.names(io.async(), ObjectCursor.START, new ArrayList<>()))
                .thenCompose(names -> {
                    if (!names.isEmpty()) {
                        throw new SimulationFailure("pool " + otherPool() + " has " + names + " instead of nothing");
                    }
                    return AsyncLoop.each(
                            work.sessions,
                            session -> session.gateway().storage().pools().refresh());
                });
    }

    @Override
    public String toString() {
        return "migration: " + lastLine;
    }
}
