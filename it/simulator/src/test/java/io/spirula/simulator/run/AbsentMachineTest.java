package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.PoolAvailability;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.deployment.ServerDefaults;
import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.PgSummary;
import io.spirula.mgr.plan.RecoveryPlan;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimDiskTiming;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes one of three machines with two disks each away from a cluster with the defaults of a server. */
@Tag(Tier.CI)
class AbsentMachineTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Bytes NAME = Bytes.of("object");
    private static final Bytes DATA = Bytes.of("several stripes ".repeat(4000));

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(simulation, 3, 6, 3, options());
    private final Rados operator = await(cluster.connect(new SimHost(simulation, "client")));

    private static SortedMap<String, String> options() {
        TreeMap<String, String> options = new TreeMap<>(ServerDefaults.VALUES);
        options.putAll(Map.of("osd crush chooseleaf type", "0", "mgr/balancer/active", "false"));
        return options;
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    /** Returns a gateway with a bucket, whose data has the code 4+2. */
    private SimGateway prepare() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        var work = new GatewayWorkload(
                1, cluster, new SplittableRandom(1), new PoolWorkload(cluster, pool("unused"), false));
        var machines = new SimMachines(3, cluster, false, work, CompletableFuture.completedFuture(operator));
        await(machines.createPools());
        await(GatewayWorkload.createPools(operator));
        await(machines.handOver());
        SimGateway gateway = work.sessions.getFirst();
        await(gateway.open());
        await(gateway.gateway().users().replace(null, S3Client.USER));
        assertThat(send(gateway, "PUT", "/main", Bytes.EMPTY).status()).isEqualTo(200);
        assertThat(send(gateway, "PUT", "/main/old", DATA).status()).isEqualTo(200);
        return gateway;
    }

    private void command(String prefix, Object... arguments) {
        await(operator.async().monCommand(ClusterCommand.of(prefix, arguments).json()))
                .orThrow();
    }

    private IoCtx pool(String name) {
        await(operator.async()
                .monCommand(ClusterCommand.of("osd pool create", "pool", name, "pg_num", 1)
                        .json()));
        return await(operator.async().ioCtx(name));
    }

    private S3Client.BufferedResponse send(SimGateway gateway, String method, String path, Bytes body) {
        return await(gateway.client().send(method, path, body));
    }

    private List<SimOsd> osdsOf(int machine) {
        return List.of(cluster.osds().get(machine), cluster.osds().get(machine + 3));
    }

    private List<String> objectsOf(String pool) {
        return await(GatewayWorkload.names(
                await(operator.async().ioCtx(pool)).async(), ObjectCursor.START, new ArrayList<>()));
    }

    /** Machine 0 has the leading monitor. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void s3GoesOnSoonAfterAMachineFallsSilent(int machine) {
        SimGateway gateway = prepare();
        osdsOf(machine).forEach(osd -> osd.host().stall(Duration.ofHours(1)));
        cluster.monitors().get(machine).host().stall(Duration.ofHours(1));
        long began = simulation.nowNanos();

        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(200);
        assertThat(send(gateway, "GET", "/main/old", Bytes.EMPTY).body()).isEqualTo(DATA);

        assertThat(Duration.ofNanos(simulation.nowNanos() - began)).isLessThan(Duration.ofSeconds(10));
    }

    /** The first disk also has the leading monitor, and the second another one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void s3GoesOnSoonAfterABusyDiskHangs(int disk) {
        SimGateway gateway = prepare();
        List<SimDiskTiming> hanging =
                new ArrayList<>(List.of(cluster.osds().get(disk).disk()));
        if (disk < cluster.monitors().size()) {
            hanging.add(cluster.monitors().get(disk).disk());
        }
        hanging.forEach(SimDiskTiming::hang);
        for (int i = 0; i < 10; i++) {
            long began = simulation.nowNanos();
            assertThat(send(gateway, "PUT", "/main/new" + i, DATA).status()).isEqualTo(200);
            assertThat(Duration.ofNanos(simulation.nowNanos() - began)).isLessThan(Duration.ofSeconds(10));
        }
        assertThat(cluster.osdMap().numUpOsds()).isEqualTo(5);
        hanging.forEach(SimDiskTiming::answerAgain);
        assertThat(simulation.runUntil(() -> cluster.osdMap().isUp(disk) && cluster.isClean(), PATIENCE))
                .isTrue();
        assertThat(send(gateway, "GET", "/main/new0", Bytes.EMPTY).body()).isEqualTo(DATA);
    }

    @Test
    void aDiskThatHangsTooOftenToStepAsideGetsNoBusyGrace() {
        prepare();
        SimDiskTiming disk = cluster.osds().get(5).disk();
        for (int hang = 1; hang <= 3; hang++) {
            disk.hang();
            command(hang == 2 ? "osd unset" : "osd set", "key", "noscrub"); // All OSDs store the new map.
            assertThat(simulation.runUntil(() -> cluster.osdMap().isDown(5), Duration.ofSeconds(20)))
                    .isTrue();
            disk.answerAgain();
            assertThat(simulation.runUntil(() -> cluster.osdMap().isUp(5) && cluster.isClean(), PATIENCE))
                    .isTrue();
        }
    }

    @Test
    void ofDisksThatStallTogetherOnlyThoseStepAsideThatCanBeSpared() {
        SimGateway gateway = prepare();
        cluster.osds().forEach(osd -> osd.disk().hang());
        command("osd set", "key", "noscrub"); // All OSDs store the new map.
        simulation.runFor(Duration.ofSeconds(14));
        assertThat(cluster.osdMap().numUpOsds()).isLessThan(6);
        assertThat(PoolAvailability.of(cluster.osdMap(), S3Pools.INDEX).isWritable())
                .isTrue();
        assertThat(PoolAvailability.of(cluster.osdMap(), S3Pools.DATA).isReadable())
                .isTrue();
        cluster.osds().forEach(osd -> osd.disk().answerAgain());
        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(200);
    }

    @Test
    void theWritesOfAnOutageSurviveAFurtherDiskAndThenMoveToTheCode() {
        SimGateway gateway = prepare();
        osdsOf(1).forEach(SimOsd::crash);
        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(200);
        assertThat(objectsOf(S3Pools.HANDOFF)).isNotEmpty();

        for (SimOsd further : osdsOf(0)) {
            further.crash();
            simulation.runFor(Duration.ofSeconds(10));
            assertThat(send(gateway, "GET", "/main/new", Bytes.EMPTY).body()).isEqualTo(DATA);
            further.restart();
            simulation.runFor(Duration.ofSeconds(10));
        }

        osdsOf(1).forEach(SimOsd::restart);
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        simulation.runFor(Duration.ofSeconds(10));
        await(gateway.newMover(() -> false).emptyHandoffPool());
        simulation.runFor(Duration.ofSeconds(10));
        await(gateway.gateway().storage().garbageCollector().collect(true));
        assertThat(objectsOf(S3Pools.HANDOFF)).isEmpty();
        assertThat(send(gateway, "GET", "/main/new", Bytes.EMPTY).body()).isEqualTo(DATA);
    }

    @Test
    void aRecoveryAcceptsNoWriteWithoutAShardToSpare() {
        SimGateway gateway = prepare();
        osdsOf(1).forEach(SimOsd::crash);
        AsyncRados admin = operator.async();
        for (int round = 0; round < 5; round++) {
            simulation.runFor(Duration.ofSeconds(10));
            ClusterState state = await(ClusterState.read(admin));
            await(RecoveryPlan.next(admin, state, List.of(1, 4), await(PgSummary.read(admin))))
                    .forEach(command -> await(admin.monCommand(command.json())).orThrow());
        }
        assertThat(await(PgSummary.read(admin))).allMatch(pg -> RecoveryPlan.serves(cluster.osdMap(), pg));
        assertThat(send(gateway, "GET", "/main/old", Bytes.EMPTY).body()).isEqualTo(DATA);
        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(200);
        assertThat(objectsOf(S3Pools.HANDOFF)).isNotEmpty();
        assertThat(cluster.osdMap().pools().values()).noneMatch(pool -> pool.isErasure() && pool.minSize() < 5);
    }

    @Test
    void theHandoffPoolIsNoWayAroundAQuota() {
        SimGateway gateway = prepare();
        command("osd pool set-quota", "pool", S3Pools.DATA, "field", "max_bytes", "val", "1");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(403);
        osdsOf(1).forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(403);
        assertThat(send(gateway, "DELETE", "/main/old", Bytes.EMPTY).status()).isEqualTo(204);
    }

    @Test
    void theCopyOfTheMetadataFollowsTheData() {
        SimGateway gateway = prepare();
        var pools = gateway.gateway().storage().pools();
        await(pools.maintainMetadataCopy());
        osdsOf(1).forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(10));

        await(pools.maintainMetadataCopy());
        await(pools.maintainMetadataCopy());
        assertThat(await(copyIn(S3Pools.HANDOFF))).isNotEmpty();

        osdsOf(1).forEach(SimOsd::restart);
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        simulation.runFor(Duration.ofSeconds(10));
        await(pools.maintainMetadataCopy());
        assertThat(await(copyIn(S3Pools.HANDOFF))).isEmpty();
        assertThat(await(copyIn(S3Pools.DATA))).as("a head and a chunk").hasSize(2);
    }

    private CompletableFuture<List<String>> copyIn(String pool) {
        AsyncIoCtx io = await(operator.async().ioCtx(pool))
                .withNamespace("metadata-copy")
                .async();
        return GatewayWorkload.names(io, ObjectCursor.START, new ArrayList<>());
    }

    @Test
    void theOsdsOfAMachineReturnOneAfterTheOther() {
        prepare();
        osdsOf(1).forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(10));

        osdsOf(1).forEach(SimOsd::restart);

        assertThat(simulation.runUntil(() -> cluster.osdMap().isUp(1), Duration.ofSeconds(7)))
                .isTrue();
        assertThat(simulation.runUntil(() -> cluster.osdMap().isUp(4), Duration.ofSeconds(4)))
                .isFalse();
        assertThat(simulation.runUntil(() -> cluster.osdMap().isUp(4), Duration.ofSeconds(3)))
                .isTrue();
    }

    @Test
    void withoutARedundantPlaceAWriteIsRefusedAtOnce() {
        SimGateway gateway = prepare();
        Stream.of(1, 2).flatMap(machine -> osdsOf(machine).stream()).forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(15));
        long began = simulation.nowNanos();

        assertThat(send(gateway, "PUT", "/main/new", DATA).status()).isEqualTo(503);

        assertThat(Duration.ofNanos(simulation.nowNanos() - began)).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void radosReadsGoOnWhileWritesWait() {
        prepare();
        AsyncIoCtx io = await(operator.async().ioCtx(S3Pools.DATA)).async();
        await(io.writeFull(NAME, DATA));
        osdsOf(1).forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(10));

        CompletableFuture<?> write = io.writeFull(Bytes.of("other"), DATA);
        assertThat(await(io.read(NAME, 0, DATA.size()))).isEqualTo(DATA);
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(write).isNotDone();

        osdsOf(1).forEach(SimOsd::restart);
        await(write);
        assertThat(await(io.read(Bytes.of("other"), 0, DATA.size()))).isEqualTo(DATA);
    }

    /** In seed 49, an OSD keeps its session with a monitor that copies a store with another manager. */
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 49", "3, 3"})
    void noReadIsStaleWhileMachinesFail(String machines, long seed) {
        assertThat(SimulatorTest.run(seed, RunSettings.DEFAULT.with("--machines", machines))
                        .operations())
                .isPositive();
    }
}
