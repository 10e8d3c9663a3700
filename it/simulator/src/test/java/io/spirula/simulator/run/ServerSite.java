package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncRados;
import io.spirula.mgr.plan.CatchUp;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mgr.plan.PgSummary;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A cluster whose OSDs wait to be added. OSD n is on host n modulo the number of hosts. */
final class ServerSite {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Simulation simulation;
    final SimCluster cluster;
    final AsyncRados admin;
    final List<PoolWorkload> loads = new ArrayList<>();

    ServerSite(Simulation simulation, int monitors, int osds, int hosts, Layout layout, int... first) {
        this.simulation = simulation;
        cluster = new SimCluster(
                simulation,
                monitors,
                osds,
                hosts,
                new TreeMap<>(Map.of(
                        "osd pool default size",
                        Integer.toString(Math.min(first.length, 3)),
                        "osd pool default min size",
                        "0",
                        "mgr/balancer/active",
                        "false")));
        cluster.osds().forEach(SimOsd::crash);
        admin = await(cluster.connect(new SimHost(simulation, "server"))).async();
        add(first);
        // The dashboard would listen on a real port.
        PoolPlan.creation(layout, true, first.length).stream()
                .flatMap(List::stream)
                .filter(command -> !command.prefix().startsWith("mgr"))
                .forEach(this::run);
        if (layout.isErasure()) { // Unlike a gateway, the checked clients overwrite parts of objects.
            run(ClusterCommand.of(
                    "osd pool set", "pool", GatewayPools.DATA, "var", "allow_ec_overwrites", "val", "true"));
        }
        for (String pool : List.of(GatewayPools.DATA, GatewayPools.INDEX)) {
            loads.add(new PoolWorkload(
                    cluster, await(admin.ioCtx(pool)), pool(pool).isErasure()));
            loads.getLast().fill(50);
        }
        loads.forEach(load -> load.sessions.getFirst().start());
        settle();
        assertThat(loads).allMatch(load -> load.takeWaits().operations() > 0);
    }

    void add(int... osds) {
        for (int id : osds) {
            SimOsd osd = cluster.osds().get(id);
            osd.restart();
            assertThat(simulation.runUntil(osd::isActive, PATIENCE)).isTrue();
            run(new KnownDisk(id, cluster.osdMap().osd(id).uuid(), osd.crushHost(), "sd" + id, "/disk " + id)
                    .register());
        }
    }

    void run(ClusterCommand command) {
        await(admin.monCommand(command.json(), command.input())).orThrow();
    }

    JsonNode ask(ClusterCommand command) {
        return ClusterState.parse(await(admin.monCommand(command.json())));
    }

    /** Waits for the manager's work. The condition may step the simulation. */
    void awaitThat(BooleanSupplier condition) {
        for (int second = 0; !condition.getAsBoolean(); second++) {
            assertThat(second).as(cluster::state).isLessThan(900);
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    /** Gives an order, and repeats it while the manager asks for that. */
    void order(ClusterCommand command) {
        awaitThat(() -> {
            var result = await(admin.monCommand(command.json()));
            return result.code() != -Errno.EAGAIN && result.orThrow().code() == 0;
        });
    }

    /** Starts a server that does nothing but report a missing disk. */
    void reportAbsent(KnownDisk disk) {
        String name = HostReport.keyOf(disk.host()).toString();
        List<String> caps = List.of("mon", "allow *", "mgr", "allow *");
        String key = ask(ClusterCommand.of("auth get-or-create", "entity", name, "caps", caps))
                .at("/0/key")
                .asText();
        AsyncRados server = await(cluster.clientWithoutTimeouts(new SimHost(simulation, disk.host()))
                        .name(name)
                        .key(key)
                        .connectAsync())
                .async();
        repeat(() -> new HostReport(
                        disk.host(),
                        "10.1.0.1",
                        List.of(),
                        new HostReport.Release("1", "1", "1"),
                        new HostReport.Abilities(false, false, false),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        cluster.osds().get(disk.osd()).isUp() ? List.of() : List.of(disk.osd()),
                        List.of(),
                        HostReport.Scan.NONE,
                        0)
                .send(server));
    }

    private void repeat(Runnable task) {
        task.run();
        cluster.later(Duration.ofSeconds(3), () -> repeat(task));
    }

    long weightOf(int osd) {
        return Objects.requireNonNullElse(cluster.osdMap().crushMap().itemWeight(osd), 0);
    }

    /** Returns the PGs that would find too few OSDs without one. */
    JsonNode unplacedWithout(int osd) {
        List<String> words = List.of("osd", "crush", "reweight", "osd." + osd, "0");
        return ask(ClusterCommand.of("what-if", "command", words)).required("unplaced_pgs");
    }

    ClusterState state() {
        return await(ClusterState.read(admin));
    }

    void setTebibytes(int osd, double size) {
        run(ClusterCommand.of("osd crush reweight", "name", "osd." + osd, "weight", size));
    }

    void requireCompleteMappings() {
        OsdMap map = cluster.osdMap();
        map.pools()
                .forEach((id, pool) -> assertThat(map.poolToUpActing(id))
                        .allSatisfy(
                                pg -> assertThat(pg.up()).hasSize(pool.size()).doesNotContain(UpActing.NONE)));
    }

    PgPool pool(String name) {
        return Objects.requireNonNull(cluster.osdMap().pool(cluster.osdMap().poolId(name)));
    }

    /** Runs the plans to their end, on managers that often crash between two commands. */
    void settle() {
        RandomGenerator random = simulation.newRandom();
        for (int round = 0, quiet = 0; quiet < 3; round++) {
            assertThat(round).as(cluster::state).isLessThan(200);
            ClusterState before = state();
            boolean isDone = PoolPlan.next(before).isEmpty()
                    && MediaPlan.next(before).isEmpty()
                    && NodePlan.next(before).isEmpty();
            SimMonitor leader = cluster.leader();
            if (!isDone && random.nextInt(3) == 0) {
                leader.afterWrites(random.nextInt(1, 20), leader::crash);
            }
            simulation.runFor(Duration.ofSeconds(3));
            leader.afterWrite(() -> {});
            if (!leader.host().isUp()) {
                leader.restart();
                simulation.runFor(Duration.ofSeconds(15));
            }
            before.map()
                    .pools()
                    .forEach((id, pool) -> assertThat(
                                    Objects.requireNonNull(cluster.osdMap().pool(id))
                                            .minSize())
                            .isGreaterThanOrEqualTo(pool.minSize()));
            boolean isClean = await(PgSummary.read(admin)).stream()
                    .allMatch(pg -> pg.states().contains("clean"));
            quiet = isDone && isClean ? quiet + 1 : 0;
        }
    }

    /** Returns the state after {@link MonitorPlan} has had its way, beginning with monitors on the given disks. */
    ClusterState withPlannedMonitors(int... first) {
        ClusterState real = state();
        Map<String, EntityAddr> monitors = new LinkedHashMap<>();
        IntStream.of(first)
                .forEach(osd ->
                        monitors.put(KnownDisk.monitorName(real.map().osd(osd).uuid()), EntityAddr.NONE));
        // No server creates monitors here, so the manager passes over one disk after the other.
        Map<String, String> records = new TreeMap<>(real.records());
        records.keySet().removeIf(key -> key.startsWith(MonitorPlan.PASSED_OVER));
        for (int step = 0; step < 20; step++) {
            var state = new ClusterState(
                    real.map(), Map.copyOf(monitors), List.copyOf(monitors.keySet()), records, Map.of(), 0);
            MonitorPlan plan = MonitorPlan.of(state);
            plan.addition().ifPresent(name -> monitors.put(name, EntityAddr.NONE));
            plan.removal().ifPresent(monitors::remove);
            assertThat(monitors.size()).isGreaterThanOrEqualTo(first.length);
            if (monitors.equals(state.monitors())) {
                return state;
            }
        }
        throw new AssertionError("the monitors keep moving");
    }

    /** Puts the hosts on nodes, and returns the number of OSDs that move for that. */
    long schedule(String nodes) {
        ClusterState before = state();
        for (int id = 0; id < nodes.length(); id++) {
            NodePlan.register(state(), cluster.osds().get(id).crushHost(), nodes.substring(id, id + 1))
                    .ifPresent(this::run);
        }
        settle();
        requireCompleteMappings();
        ClusterState after = state();
        return IntStream.range(0, nodes.length())
                .filter(osd -> !before.hostOf(osd).equals(after.hostOf(osd)))
                .count();
    }

    /** Pins a layout, and returns its pool once the manager has asked the gateways to use it. */
    PgPool change(Layout layout) {
        String name = LayoutPlan.of(state(), layout).pool();
        LayoutPlan.pin(state(), layout).forEach(this::run);
        awaitThat(() -> LayoutRequest.pending(cluster.osdMap()).isPresent());
        assertThat(LayoutRequest.pending(cluster.osdMap()).orElseThrow().pool()).isEqualTo(name);
        return pool(name);
    }

    /** Answers the manager's request as gateways do. */
    void answerAsGateways() {
        LayoutRequest request = LayoutRequest.pending(cluster.osdMap()).orElseThrow();
        await(GatewayPools.publishDefaultDataPool(admin, request.pool()));
        await(GatewayPools.publishDone(admin, request));
    }

    Optional<String> lack(CatchUp server) {
        return await(server.check(admin, state()));
    }

    void readAll() {
        loads.forEach(load -> load.sessions.getFirst().stop());
        assertThat(simulation.runUntil(
                        () -> loads.stream()
                                .allMatch(load -> load.sessions.getFirst().isIdle()),
                        PATIENCE))
                .as(cluster::state)
                .isTrue();
        loads.forEach(PoolWorkload::readAll);
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }
}
