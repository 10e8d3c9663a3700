package io.spirula.simulator.run;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.CommandResult;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The machines of {@code spirula server}: one with four disks, two with two disks each and a witness, or three with two
 * disks each. The manager's plans give the pools their rules and copies. With gateways, the S3 data has an erasure code
 * and a handoff pool, and in half of the runs an operator changes the layout.
 */
final class SimMachines {
    private static final int PGS = 2;

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final GatewayWorkload work;
    private final Layout code;
    private final Layout first;
    private final Layout last;
    private final CompletableFuture<Rados> operator;
    private boolean hasOrdered;

    SimMachines(
            int machines,
            SimCluster cluster,
            boolean mayChangeLayout,
            GatewayWorkload work,
            CompletableFuture<Rados> operator) {
        this.cluster = cluster;
        random = new SplittableRandom(cluster.simulation().seed() ^ 0x3ac1);
        this.work = work;
        this.operator = operator;
        code = new Layout(dataShards(machines), 2);
        int kind = mayChangeLayout ? random.nextInt(4) : 0;
        first = kind == 3 ? Layout.THREE_COPIES : code;
        last = kind == 2 ? Layout.THREE_COPIES : code;
        work.sessions.forEach(SimGateway::moveInBackground);
    }

    private static int dataShards(int machines) {
        return machines == 3 ? 4 : 2;
    }

    /** Returns the settings that follow from the number of machines, and from the RADOS clients' parity shards. */
    static Map<RunOption, Integer> settings(int machines, int parity) {
        int disks = dataShards(machines) + 2;
        if (machines > 3 || parity < 2 || parity > disks - 2) {
            throw new IllegalArgumentException("--machines takes 1, 2 or 3, and a code of at least 2+2 on their disks");
        }
        return Map.of(
                RunOption.HOSTS,
                machines,
                RunOption.OSDS,
                disks,
                RunOption.MONITORS,
                3,
                RunOption.DATA_SHARDS,
                disks - parity,
                RunOption.CODING_SHARDS,
                parity);
    }

    private AsyncRados rados() {
        return operator.join().async();
    }

    /** Runs commands. Each one is repeated while the monitors do not answer. */
    private CompletableFuture<Void> run(List<ClusterCommand> commands) {
        return AsyncLoop.each(
                commands,
                command -> patiently(() -> rados().monCommand(command.json())).thenAccept(CommandResult::orThrow));
    }

    private <T> CompletableFuture<T> patiently(Supplier<CompletableFuture<T>> call) {
        return call.get()
                .exceptionallyCompose(error -> RadosException.of(error).is(Errno.ETIMEDOUT)
                        ? patiently(call)
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<ClusterState> state() {
        return patiently(() -> ClusterState.read(rados()));
    }

    /** Creates the pools for S3 data with fewer PGs than the manager would. */
    CompletableFuture<Void> createPools() {
        if (work.sessions.isEmpty()) {
            return CompletableFuture.allOf();
        }
        List<String> profile = List.of("k=" + code.k(), "m=2", "crush-failure-domain=osd");
        List<ClusterCommand> commands = new ArrayList<>(
                List.of(ClusterCommand.of("osd erasure-code-profile set", "name", "s3", "profile", profile)));
        commands.addAll(pool(S3Pools.DATA, first));
        commands.addAll(pool(S3Pools.HANDOFF, Layout.THREE_COPIES));
        if (!last.equals(first)) {
            commands.addAll(pool(S3Pools.DATA + "." + last.toString().replaceAll("[+=]", "-"), last));
        }
        return run(commands);
    }

    private static List<ClusterCommand> pool(String name, Layout layout) {
        return List.of(
                layout.isErasure()
                        ? ClusterCommand.of(
                                "osd pool create",
                                "pool",
                                name,
                                "pg_num",
                                PGS,
                                "pool_type",
                                "erasure",
                                "erasure_code_profile",
                                "s3")
                        : ClusterCommand.of("osd pool create", "pool", name, "pg_num", PGS),
                ClusterCommand.of("osd pool set", "pool", name, "var", "pg_autoscale_mode", "val", "off"),
                ClusterCommand.of("osd pool application enable", "pool", name, "app", "rgw"));
    }

    /** Writes the records from which the manager's plans start, and waits until these have nothing left to do. */
    CompletableFuture<Void> handOver() {
        List<ClusterCommand> commands = new ArrayList<>();
        for (SimOsd osd : cluster.osds()) {
            int id = osd.id();
            commands.add(new KnownDisk(id, cluster.osdMap().osd(id).uuid(), osd.crushHost(), "sd" + id, "/disk" + id)
                    .register());
        }
        commands.add(ClusterCommand.putRecord("layout", first));
        return run(commands)
                .thenCompose(_ ->
                        until(state -> cluster.isClean() && PoolPlan.next(state).isEmpty()));
    }

    private CompletableFuture<Void> until(Predicate<ClusterState> condition) {
        return AsyncLoop.whileTrue(
                () -> pause(500).thenCompose(_ -> state()).thenApply(state -> !condition.test(state)));
    }

    private CompletableFuture<?> pause(int millis) {
        return AsyncLoop.pause(cluster.operator(), Duration.ofMillis(millis));
    }

    /** Begins the change of the layout soon, and sometimes pauses it for a while. */
    void start() {
        if (last.equals(first)) {
            hasOrdered = true;
            return;
        }
        boolean pauses = random.nextInt(3) == 0;
        CompletableFuture<Void> orders = state().thenCompose(
                        state -> pause(random.nextInt(3_000)).thenCompose(_ -> run(LayoutPlan.pin(state, last))))
                .thenCompose(_ -> AsyncLoop.each(
                        pauses ? List.of(true, false) : List.<Boolean>of(),
                        isPaused -> pause(random.nextInt(12_000))
                                .thenCompose(_ -> run(List.of(LayoutPlan.pause(isPaused))))));
        cluster.simulation().expect("the change of the layout", orders, _ -> hasOrdered = true);
    }

    /** Waits until the manager has deleted the pool of the former layout, if there is one. */
    CompletableFuture<Void> awaitLayout() {
        return until(state -> hasOrdered && LayoutPlan.next(state).isEmpty()).thenRun(() -> {
            work.dataPool = S3Pools.defaultDataPool(cluster.osdMap());
            if (!last.equals(first) && cluster.osdMap().poolId(S3Pools.DATA) >= 0) {
                throw new SimulationFailure("the pool of the layout " + first + " is still there");
            }
        });
    }

    /** Empties the handoff pool of a cluster without faults and requests. */
    CompletableFuture<Void> requireEmptyHandoffPool() {
        if (work.sessions.isEmpty()) {
            return CompletableFuture.allOf();
        }
        SimGateway gateway = work.sessions.getLast();
        int[] rounds = {0};
        return AsyncLoop.each(
                        work.sessions,
                        session -> session.gateway().storage().pools().refresh())
                .thenCompose(_ -> rados().ioCtx(S3Pools.HANDOFF))
                .thenCompose(io -> AsyncLoop.whileTrue(() -> gateway.newMover(() -> false)
                        .emptyHandoffPool()
                        .thenCompose(_ -> new PackMaintenance(
                                        gateway.gateway().buckets(),
                                        gateway.gateway().storage(),
                                        gateway.gateway().ids(),
                                        work.packs)
                                .run())
                        .thenCompose(_ ->
                                gateway.gateway().storage().garbageCollector().collect(true))
                        .thenCompose(_ -> GatewayWorkload.names(io.async(), ObjectCursor.START, new ArrayList<>()))
                        .thenCompose(names -> {
                            if (++rounds[0] > 8) {
                                throw new SimulationFailure("the handoff pool keeps " + names);
                            }
                            return names.isEmpty()
                                    ? CompletableFuture.completedFuture(false)
                                    : pause(5_000).thenApply(_ -> true);
                        })));
    }

    @Override
    public String toString() {
        return "layout " + first + " to " + last + ", " + S3Pools.published(cluster.osdMap());
    }
}
