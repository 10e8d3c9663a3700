package io.spirula.simulator.run;

import io.spirula.common.maps.OsdMap;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.ClusterInvariants;
import io.spirula.simulator.check.FinalStateChecker;
import io.spirula.simulator.check.ReplicaComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Simulates a cluster of several racks through the loss of a rack, its replacement, a split of all placement groups and
 * a rolling restart. Clients use a replicated and an erasure-coded pool all the time. Their replies and the cluster are
 * checked as in a {@link ClusterRun}. Since no step takes away more than one rack, no operation may wait for long.
 */
public final class LargeClusterRun {
    /**
     * The size of the cluster.
     *
     * @param hosts the number of hosts in each rack
     * @param disks the number of OSDs in each host
     * @param pgs the replicated pool's number of placement groups before the split; the other pool has a quarter
     */
    public record Size(int racks, int hosts, int disks, int pgs) {
        /**
         * Checks the size.
         *
         * @throws IllegalArgumentException if the cluster is too small for the pools
         */
        public Size {
            if (racks < 5 || hosts < 1 || disks < 1 || pgs < 4) {
                throw new IllegalArgumentException("the cluster needs at least 5 racks with OSDs, and 4 PGs");
            }
        }
    }

    /** The longest wait of an operation: two heartbeat graces, which cover the detection of a failure and peering. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(40);

    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int OBJECTS_PER_PG = 4;

    private final Size size;
    private final Consumer<String> report;
    private final Simulation simulation;
    private final SimCluster cluster;
    private final Rados operator;
    private final List<PoolWorkload> loads = new ArrayList<>();
    private final List<RandomOpClient> clients = new ArrayList<>();

    private LargeClusterRun(long seed, Size size, Consumer<String> report) {
        this.size = size;
        this.report = report;
        simulation = new Simulation(seed);
        int hosts = size.racks * size.hosts;
        // Each OSD stores each map that the monitors keep, and all their disks are in one heap.
        Map<String, String> options =
                Map.of("osd pool default pg autoscale mode", "off", "mon min osdmap epochs", "20");
        cluster = new SimCluster(simulation, 3, hosts * size.disks, hosts, new TreeMap<>(options));
        operator = simulation.await(cluster.connect(new SimHost(simulation, "client.operator")), TIMEOUT);
    }

    /** Runs {@code it/simulator/simulate large}. Returns the exit code: 1 if a run failed. */
    static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words);
        Size size = new Size(
                seeds.take("--racks", 10),
                seeds.take("--hosts", 3),
                seeds.take("--disks", 10),
                seeds.take("--pgs", 1024));
        seeds.refuseOthers();
        String replay = "replay: it/simulator/simulate large --racks %d --hosts %d --disks %d --pgs %d --seed "
                .formatted(size.racks, size.hosts, size.disks, size.pgs);
        return seeds.run(seed -> of(seed, size, System.out::println), seed -> replay + seed)
                .exitCode();
    }

    /**
     * Runs the simulation of a large cluster for one seed, and returns its summary line.
     *
     * @param report gets a line after each step
     * @throws SimulationFailure if a check fails
     */
    public static String of(long seed, Size size, Consumer<String> report) {
        return new LargeClusterRun(seed, size, report).run();
    }

    private String run() {
        step("start", this::build);
        ClusterInvariants.watch(cluster).expectNoDamage();
        clients.forEach(RandomOpClient::start);
        int rack = new SplittableRandom(simulation.seed()).nextInt(size.racks);
        List<SimOsd> lost = osdsOf(host -> host % size.racks == rack);
        step("loss of a rack", () -> lose(lost));
        step("new disks for the rack", () -> replace(lost));
        step("split of all PGs", this::split);
        step("rolling restart", this::restartAll);
        step("last checks", this::check);
        return String.format(
                Locale.ROOT,
                "seed %d: %d OSDs, %d PGs, %d events, trace %016x",
                simulation.seed(),
                cluster.osds().size(),
                cluster.pgMap().pgStats().size(),
                simulation.executedEvents(),
                simulation.traceHash());
    }

    private void step(String name, Runnable work) {
        long began = simulation.nowNanos();
        int epoch = cluster.osdMap().epoch();
        work.run();
        int operations = 0;
        long longest = 0;
        for (PoolWorkload load : loads) {
            PoolWorkload.LatencyStats waits = load.takeWaits();
            operations += waits.operations();
            longest = Math.max(longest, waits.longestNanos());
        }
        String line = String.format(
                Locale.ROOT,
                "%s: %.0f s, %d map epochs, %d operations, the longest took %.1f s",
                name,
                (simulation.nowNanos() - began) / 1e9,
                cluster.osdMap().epoch() - epoch,
                operations,
                longest / 1e9);
        if (longest > LONGEST_WAIT.toNanos()) {
            throw new SimulationFailure(line);
        }
        report.accept(line);
    }

    private void build() {
        await("the OSDs are up", cluster::isClean);
        for (int rack = 0; rack < size.racks; rack++) {
            command("osd crush add-bucket", "name", "rack" + rack, "type", "rack", "args", List.of("root=default"));
        }
        for (int host = 0; host < size.racks * size.hosts; host++) {
            command("osd crush move", "name", "host" + host, "args", List.of("rack=rack" + host % size.racks));
        }
        command("osd crush rule create-replicated", "name", "racks", "root", "default", "type", "rack");
        List<String> profile = List.of("k=2", "m=2", "crush-failure-domain=rack");
        command("osd erasure-code-profile set", "name", "racks", "profile", profile);
        createPool("replicated", size.pgs, false, "rule", "racks");
        createPool("coded", size.pgs / 4, true, "pool_type", "erasure", "erasure_code_profile", "racks");
    }

    private void createPool(String name, int pgs, boolean coded, String... placement) {
        Stream<Object> arguments = Stream.concat(Stream.of("pool", name, "pg_num", pgs), Stream.of(placement));
        command("osd pool create", arguments.toArray());
        command("osd pool application enable", "pool", name, "app", "rados");
        if (coded) {
            command("osd pool set", "pool", name, "var", "allow_ec_overwrites", "val", "true");
        }
        await("the pool is clean", cluster::isClean);
        PoolWorkload load =
                new PoolWorkload(cluster, simulation.await(operator.async().ioCtx(name), TIMEOUT), coded);
        load.fill(pgs * OBJECTS_PER_PG);
        loads.add(load);
        clients.addAll(load.sessions);
    }

    /**
     * Takes a rack away together with its switch, so that only missing heartbeats reveal the loss. Monitors do not mark
     * a whole rack out by themselves ({@code mon_osd_down_out_subtree_limit}).
     */
    private void lose(List<SimOsd> rack) {
        rack.forEach(osd -> cluster.isolate(osd, true));
        rack.forEach(SimOsd::crash);
        await(
                "the rack's OSDs are down",
                () -> rack.stream().noneMatch(osd -> cluster.osdMap().isUp(osd.id())));
        command("osd out", "ids", ids(rack));
        await("the data has all its replicas in the other racks", () -> isCleanWithout(rack));
    }

    private boolean isCleanWithout(List<SimOsd> rack) {
        List<Integer> lost = rack.stream().map(SimOsd::id).toList();
        return cluster.pgMap().pgStats().values().stream()
                .allMatch(pg ->
                        SimCluster.isClean(pg) && pg.mapping().acting().stream().noneMatch(lost::contains));
    }

    private void replace(List<SimOsd> rack) {
        cluster.network().heal();
        rack.forEach(SimOsd::replaceDisk);
        rack.forEach(SimOsd::restart);
        command("osd in", "ids", ids(rack));
        await("the rack has its data", cluster::isClean);
    }

    private void split() {
        OsdMap map = cluster.osdMap();
        map.poolNames().forEach((id, name) -> {
            int pgs = 2 * Objects.requireNonNull(map.pool(id)).pgNum();
            command("osd pool set", "pool", name, "var", "pg_num", "val", Integer.toString(pgs));
        });
        await("the PGs are split and have moved", cluster::isSettled);
    }

    /** Restarts the monitors one by one, and then the OSDs host by host, as an upgrade does. */
    private void restartAll() {
        command("osd set", "key", "noout");
        for (SimMonitor monitor : cluster.monitors()) {
            monitor.crash();
            simulation.runFor(Duration.ofSeconds(2));
            monitor.restart();
            await("all monitors are in the quorum", cluster::isClean);
        }
        for (int i = 0; i < size.racks * size.hosts; i++) {
            int host = i;
            List<SimOsd> osds = osdsOf(other -> other == host);
            await(
                    "the host may stop",
                    () -> send("osd ok-to-stop", "ids", ids(osds)).code() == 0);
            osds.forEach(SimOsd::crash);
            simulation.runFor(Duration.ofSeconds(2));
            osds.forEach(SimOsd::restart);
            await("the host's OSDs are up", () -> osds.stream().allMatch(SimOsd::isActive));
        }
        command("osd unset", "key", "noout");
    }

    private void check() {
        clients.forEach(RandomOpClient::stop);
        await("all operations are answered", () -> clients.stream().allMatch(RandomOpClient::isIdle));
        await("the cluster is healthy", () -> cluster.isSettled() && health().startsWith("HEALTH_OK"));
        loads.forEach(PoolWorkload::readAll);
        simulation.runFor(Duration.ofSeconds(12)); // The manager has the last statistics then.
        await("the cluster is clean", cluster::isSettled);
        ReplicaComparison.compare(cluster);
        FinalStateChecker.isCountedRight(cluster);
        FinalStateChecker.hasNoLeftovers(cluster);
    }

    private String health() {
        return send("health", "detail", "detail").output().utf8();
    }

    private List<SimOsd> osdsOf(IntPredicate host) {
        return cluster.osds().stream()
                .filter(osd -> host.test(osd.id() % (size.racks * size.hosts)))
                .toList();
    }

    private static List<String> ids(List<SimOsd> osds) {
        return osds.stream().map(osd -> Integer.toString(osd.id())).toList();
    }

    private void command(String prefix, Object... arguments) {
        CommandResult result = send(prefix, arguments);
        if (result.code() != 0) {
            throw new SimulationFailure(MonCommandJson.json(prefix, arguments) + " is refused: " + result.status());
        }
    }

    private CommandResult send(String prefix, Object... arguments) {
        return simulation.await(operator.async().monCommand(MonCommandJson.json(prefix, arguments)), TIMEOUT);
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = simulation.nowNanos() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNanos() > deadline) {
                throw new SimulationFailure("not reached within " + TIMEOUT + ": " + what + "\n" + health());
            }
            simulation.runFor(POLL_INTERVAL);
        }
    }
}
