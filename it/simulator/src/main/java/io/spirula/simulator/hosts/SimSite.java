package io.spirula.simulator.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.CommandResult;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated cluster whose daemons are all run by servers. The host {@code a} founds it, with the first monitor. */
public final class SimSite {
    static final Duration PATIENCE = Duration.ofMinutes(5);

    final Simulation simulation;
    final SimCluster cluster;
    final AsyncRados admin;
    final List<SimServer> servers = new ArrayList<>();
    final StopChecker stops = new StopChecker(this);
    final ServerFaults faults;
    private final Consumer<String> log;
    private final SortedMap<String, Integer> counts = new TreeMap<>();
    private MonitorStateSnapshot snapshot;
    private ClusterState state;

    /** The package that a new host gets. */
    SimRelease release = new SimRelease(1, SimRelease.Flaw.NONE);

    /** @param log takes a line about each order, fault and step */
    public SimSite(Simulation simulation, Map<String, String> options, Consumer<String> log) {
        this.simulation = simulation;
        this.log = log;
        SortedMap<String, String> all = new TreeMap<>(options);
        all.put("ms cluster mode", "crc"); // Encryption would take half of a run's time.
        all.put("ms service mode", "crc");
        all.put("mon initial members", "");
        all.put("osd crush chooseleaf type", "1");
        all.put("osd pool default size", "3");
        all.put("osd pool default min size", "0");
        all.put("mgr/balancer/active", "false");
        cluster = new SimCluster(simulation, 1, 0, 1, all);
        faults = new ServerFaults(this);
        admin = connect("admin");
        simulation.runUntil(() -> managers().findAny().isPresent(), PATIENCE);
        snapshot = managers().findAny().orElseThrow();
        state = stateOf(snapshot);
    }

    public SimCluster cluster() {
        return cluster;
    }

    public AsyncRados admin() {
        return admin;
    }

    AsyncRados connect(String name) {
        return simulation
                .await(cluster.connect(new SimHost(simulation, name)), PATIENCE)
                .async();
    }

    /** Sends a command, and waits for its result. */
    public CommandResult run(ClusterCommand command) {
        return simulation.await(admin.monCommand(command.json()), PATIENCE);
    }

    /** Starts the servers of some hosts, and waits for their OSDs and for three monitors. */
    public void grow(int hosts, int disksEach) {
        for (int i = 0; i < hosts; i++) {
            SimServer server = addServer();
            await("a host has joined", () -> state().hosts().containsKey(server.name));
            List<String> paths = IntStream.range(0, disksEach)
                    .mapToObj(_ -> server.newPath())
                    .toList();
            if (!paths.isEmpty()) {
                run(ClusterCommand.of("orch device add", "hostname", server.name, "paths", paths))
                        .orThrow();
            }
        }
        await(
                "all daemons run",
                () -> state().runningDisks().size() == hosts * disksEach
                        && state().quorum().size() == Math.min(3, hosts));
    }

    /** Gives a new host its key, and then starts its server. */
    SimServer addServer() {
        SimServer server = new SimServer(this, servers.size());
        servers.add(server);
        note("new host", server.name);
        simulation.expect(
                "the key of a server",
                admin.monCommand(keyFor(HostReport.keyOf(server.name), Map.of("mgr", "allow *", "mon", "allow *"))
                        .json()),
                result -> server.join(keyIn(ClusterState.parse(result))));
        return server;
    }

    static ClusterCommand keyFor(EntityName name, Map<String, String> caps) {
        List<String> words = new TreeMap<>(caps)
                .entrySet().stream()
                        .flatMap(cap -> Stream.of(cap.getKey(), cap.getValue()))
                        .toList();
        return ClusterCommand.of("auth get-or-create", "entity", name.toString(), "caps", words);
    }

    static String keyIn(JsonNode answer) {
        return answer.at("/0/key").asText();
    }

    /** Runs the simulation until a condition holds, which is tested every second. */
    public void await(String what, BooleanSupplier condition) {
        for (long left = PATIENCE.toSeconds(); !condition.getAsBoolean(); left--) {
            if (left == 0) {
                throw new SimulationFailure("timed out waiting until " + what + "; " + state().records());
            }
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private Stream<MonitorStateSnapshot> managers() {
        return cluster.monitors().stream()
                .filter(monitor ->
                        monitor.host().isUp() && monitor.daemon().leaderEpoch().isPresent())
                .map(monitor -> monitor.manager().store().cluster())
                .filter(view -> view.isActive())
                .map(view -> view.state());
    }

    /** Returns the election epoch of the active manager, or -1 if there is none. */
    int term() {
        return managers().findAny().isEmpty()
                ? -1
                : cluster.leader().daemon().leaderEpoch().orElse(-1);
    }

    /** Returns the state that the monitors have committed, as the last active manager has seen it. */
    @SuppressWarnings("ReferenceEquality") // Each change makes a new snapshot.
    public ClusterState state() {
        managers().findAny().filter(newest -> newest != snapshot).ifPresent(newest -> {
            snapshot = newest;
            state = stateOf(newest);
        });
        return state;
    }

    private static ClusterState stateOf(MonitorStateSnapshot snapshot) {
        Map<String, EntityAddr> monitors = new LinkedHashMap<>();
        snapshot.monMap()
                .members()
                .forEach(one -> monitors.put(one.name(), one.addrs().front()));
        Map<String, String> records = new TreeMap<>();
        snapshot.store()
                .subMap(ClusterState.RECORDS, ClusterState.RECORDS + Character.MAX_VALUE)
                .forEach((key, value) -> records.put(key.substring(ClusterState.RECORDS.length()), value.utf8()));
        List<String> ranks = snapshot.monMap().ranks();
        List<String> quorum = snapshot.quorum().stream()
                .filter(rank -> rank < ranks.size())
                .map(ranks::get)
                .toList();
        return new ClusterState(snapshot.osdMap(), monitors, quorum, records, Map.of(), 0);
    }

    /** Returns whether all monitors are in the quorum, and each PG is clean on OSDs that run. */
    public boolean isClean() {
        if (term() < 0 || state().quorum().size() < state().monitors().size()) {
            return false;
        }
        OsdMap map = state().map();
        long clean = disks().filter(SimDisk::hasJoined)
                .flatMap(disk -> disk.osd.pgs().stream())
                .filter(pg -> pg.isPrimary() && SimCluster.isClean(pg.stats()))
                .count();
        return clean == map.pools().values().stream().mapToInt(PgPool::pgNum).sum()
                && disks().allMatch(disk -> !disk.isIn(state()) || disk.hasJoined() == map.isUp(disk.id()));
    }

    Stream<SimDisk> disks() {
        return servers.stream().flatMap(server -> server.disks.values().stream());
    }

    /** Returns the addresses at which monitors may listen, as a DNS name has them. */
    List<EntityAddrs> monitorAddresses() {
        return servers.stream()
                .filter(server -> server.monitor.exists())
                .map(SimServer::monitorAddress)
                .toList();
    }

    /** Logs and counts something that has happened. */
    void note(String what, Object details) {
        counts.merge(what, 1, Integer::sum);
        log.accept(String.format(Locale.ROOT, "%8.2f %s: %s", simulation.nowNanos() / 1e9, what, details));
    }

    /** Returns how often each kind of order, fault and step has happened. */
    public SortedMap<String, Integer> counts() {
        return counts;
    }

    void fail(String why) {
        simulation.fail(new SimulationFailure(why + ", after " + Duration.ofNanos(simulation.nowNanos())));
    }
}
