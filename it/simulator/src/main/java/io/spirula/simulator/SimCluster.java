package io.spirula.simulator;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.mgr.stats.PgMap;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.quorum.MonState;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster: the code of the real monitors, OSDs and clients on simulated hosts, disks and a simulated
 * network. Nothing happens until the {@link Simulation} is stepped.
 */
public final class SimCluster {
    private static final Duration FOR_EVER = Duration.ofDays(10);
    private static final EntityName ADMIN = EntityName.client("admin");
    private static final int TENANTS = 3;

    private final ExcusedObjects excused = new ExcusedObjects();
    private final Simulation simulation;
    private final SimNetwork network;
    private final ClusterBlueprint blueprint;
    private final List<SimMonitor> monitors = new ArrayList<>();
    /** The simulated host of the administrator's tasks, such as restarting crashed daemons. This host never crashes. */
    private final SimHost operator;

    private final List<SimOsd> osds = new ArrayList<>();
    private @Nullable OsdMap lastKnownMap;

    public SimCluster(Simulation simulation, int osdCount, SortedMap<String, String> options) {
        this(simulation, 1, osdCount, osdCount, options);
    }

    public SimCluster(
            Simulation simulation, int monitorCount, int osdCount, int hostCount, SortedMap<String, String> options) {
        this(simulation, monitorCount, osdCount, hostCount, options, false);
    }

    /**
     * Creates the monitors and OSDs of a cluster.
     *
     * @param hostCount the number of hosts that the OSDs share in the CRUSH map
     * @param hasRealStores whether the OSDs run the real object store on simulated devices
     */
    public SimCluster(
            Simulation simulation,
            int monitorCount,
            int osdCount,
            int hostCount,
            SortedMap<String, String> options,
            boolean hasRealStores) {
        this.simulation = simulation;
        network = new SimNetwork(simulation);
        if (hasRealStores) {
            network.usePooledBuffers();
        }
        operator = new SimHost(simulation, "operator");
        List<EntityAddr> addrs = IntStream.rangeClosed(1, monitorCount)
                .mapToObj(i -> EntityAddr.msgr2("10.0.0." + i, 3300, 0))
                .toList();
        // One of two OSDs serves alone, to cover that, too. The lasting warning about it would excuse every stall.
        var all = new TreeMap<>(options);
        all.putIfAbsent("osd pool default min size", osdCount > 2 ? "2" : "1");
        all.putIfAbsent("mon warn on pool no redundancy", "false");
        var plain = ClusterBlueprint.of(osdCount, "cephx", addrs, all, simulation.newRandom(), operator.now());
        blueprint = simulation.hasTenants() ? withTenants(plain) : plain;
        for (int rank = 0; rank < monitorCount; rank++) {
            monitors.add(new SimMonitor(rank, blueprint, network, blueprint::monMap));
        }
        for (int id = 0; id < osdCount; id++) {
            osds.add(new SimOsd(id, "host" + id % hostCount, blueprint, network, operator, hasRealStores, null));
        }
    }

    /** Starts a further OSD, for which the monitors have an id and a key already. */
    public SimOsd addOsd(int id, String crushHost, SimOsd.Addition addition) {
        osds.add(new SimOsd(id, crushHost, blueprint, network, operator, false, addition));
        return osds.getLast();
    }

    /** Starts a further monitor with an empty store. It joins the members of a map by itself. */
    public SimMonitor addMonitor(int rank, MonMap others, FollowedAddresses addresses) {
        monitors.add(new SimMonitor(rank, blueprint, network, _ -> others, addresses));
        return monitors.getLast();
    }

    /** Adds keys with the administrator's secret. They cannot manage keys, so the monitors throttle them. */
    private static ClusterBlueprint withTenants(ClusterBlueprint plain) {
        Keyring keyring = plain.keyring();
        var auth = new EntityAuth(
                Objects.requireNonNull(keyring.key(ADMIN)),
                new TreeMap<>(
                        Map.of("mon", "allow rw, profile rgw", "mgr", "allow *", "osd", "allow *", "mds", "allow *")));
        for (int i = 0; i < TENANTS; i++) {
            keyring = keyring.with(EntityName.client("tenant" + i), auth);
        }
        return new ClusterBlueprint(plain.fsid(), keyring, plain.monitorAddrs(), plain.conf());
    }

    /** Returns the name of the key that the clients on a host use. */
    public EntityName keyOf(String host) {
        return simulation.hasTenants() && !host.endsWith(operator.name())
                ? EntityName.client("tenant" + Math.floorMod(host.hashCode(), TENANTS))
                : ADMIN;
    }

    public Simulation simulation() {
        return simulation;
    }

    public List<SimOsd> osds() {
        return osds;
    }

    public List<SimMonitor> monitors() {
        return monitors;
    }

    public ClusterBlueprint blueprint() {
        return blueprint;
    }

    public SimNetwork network() {
        return network;
    }

    /**
     * Returns the simulated host of the administrator's tasks, such as restarting crashed daemons. This host never
     * crashes.
     */
    public SimHost operator() {
        return operator;
    }

    /** Returns the leading monitor, or the first monitor if there is no leader. */
    public SimMonitor leader() {
        for (SimMonitor monitor : monitors) {
            if (monitor.host().isUp() && monitor.status().state() == MonState.LEADER) {
                return monitor;
            }
        }
        return monitors.getFirst();
    }

    /** Returns the leading monitor's OSD map, or the last known one while that monitor has yet to load its map. */
    public OsdMap osdMap() {
        OsdMap map = leader().daemon().osdmap().map();
        if (map.epoch() > 0 || lastKnownMap == null) {
            lastKnownMap = map;
        }
        return lastKnownMap;
    }

    /** Cuts an OSD off from all other OSDs, and from the monitors if {@code alsoFromMonitor} is set. */
    public void isolate(SimOsd osd, boolean alsoFromMonitor) {
        List<SimHost> others = new ArrayList<>();
        osds.stream().filter(o -> o != osd).forEach(o -> others.add(o.host()));
        if (alsoFromMonitor) {
            monitors.forEach(m -> others.add(m.host()));
        }
        network.isolate(osd.host(), others);
    }

    /**
     * Returns a builder for a client process on a host. Only the client's asynchronous calls work. A blocking call
     * would stop the simulation, and throws IllegalStateException.
     */
    public RadosBuilder client(SimHost host) {
        return blueprint
                .client()
                .name(keyOf(host.name()).toString())
                .environment(network.environment(host))
                .option("host", host.name());
    }

    /** Returns a builder for a client whose operations never time out within a run. */
    public RadosBuilder clientWithoutTimeouts(SimHost host) {
        return client(host)
                .connectTimeout(FOR_EVER)
                .operationTimeout(FOR_EVER)
                .option("rados_mon_op_timeout", FOR_EVER.toSeconds() + "s");
    }

    /** Connects a client whose operations never time out within a run; see {@link #clientWithoutTimeouts}. */
    public CompletableFuture<Rados> connect(SimHost host) {
        return clientWithoutTimeouts(host).connectAsync();
    }

    /** Cuts the power: all daemons crash at once. Each disk keeps some of the writes that were not durable yet. */
    public void crash() {
        monitors.forEach(SimMonitor::crash);
        osds.forEach(SimOsd::crash);
    }

    /** Restores the power: starts the monitors, and all OSDs except {@code late}. */
    public void restart(Set<SimOsd> late) {
        monitors.forEach(SimMonitor::restart);
        osds.stream().filter(osd -> !late.contains(osd)).forEach(SimOsd::restart);
    }

    /** Runs a task after a delay, whichever hosts crash meanwhile. */
    public void later(Duration delay, Runnable task) {
        simulation.after(delay.toNanos(), operator, task);
    }

    public PgMap pgMap() {
        return leader().manager().reports().pgMap();
    }

    /**
     * Returns whether all monitors are in the quorum, all OSDs are up, and all placement groups are active and clean,
     * according to their primaries and to the manager.
     */
    public boolean isClean() {
        for (SimMonitor monitor : monitors) {
            if (!monitor.host().isUp() || monitor.status().quorum().size() != monitors.size()) {
                return false;
            }
        }
        OsdMap map = osdMap();
        for (SimOsd osd : osds) {
            if (!osd.isActive() || osd.daemon().map().epoch() != map.epoch()) {
                return false;
            }
        }
        int pgCount = map.pools().values().stream().mapToInt(p -> p.pgNum()).sum();
        Map<?, PgStats> reported = pgMap().pgStats();
        return reported.size() == pgCount
                && reported.values().stream().allMatch(SimCluster::isClean)
                && primaries() == pgCount;
    }

    /** Returns whether the cluster is clean, and no pool is changing its pg_num or pgp_num. */
    public boolean isSettled() {
        return isClean()
                && osdMap().pools().values().stream()
                        .allMatch(p -> p.pgNum() == p.pgNumTarget() && p.pgpNum() == p.pgpNumTarget());
    }

    /** Returns the number of placement groups whose primary reports them as clean. */
    private long primaries() {
        return osds.stream()
                .flatMap(osd -> osd.pgs().stream())
                .filter(pg -> pg.isPrimary() && isClean(pg.stats()))
                .count();
    }

    public static boolean isClean(PgStats stats) {
        long wanted = PgState.ACTIVE | PgState.CLEAN;
        return (stats.state() & wanted) == wanted;
    }

    /** Returns a description of the daemons and the placement groups, for failure messages. */
    public String state() {
        StringBuilder out = new StringBuilder();
        monitors.forEach(m -> out.append("mon." + m.name() + " " + (m.host().isUp() ? m.status() : "down") + ", "));
        for (SimOsd osd : osds) {
            out.append("osd." + osd.id() + (osd.isActive() ? " active" : " not active"));
            if (osd.isUp()) {
                out.append(" in " + osd.daemon().map().epoch());
            }
            for (PlacementGroup pg : osd.pgs()) {
                if (pg.isPrimary() && !isClean(pg.stats())) {
                    out.append(" [" + pg + " " + pg.state().cephName());
                    out.append(" up " + pg.map().up() + " acting " + pg.map().acting() + "]");
                }
            }
            for (PlacementGroup pg : osd.pgs()) {
                pg.ops().visit(op -> {
                    String event = op.timeline().events().getLast().name();
                    out.append(" {" + pg + ": " + op + " " + event + "}");
                });
            }
            out.append(", ");
        }
        pgMap().pgStats()
                .forEach((pg, stats) ->
                        out.append(isClean(stats) ? "" : pg + " on " + osdMap().pgToUpActing(pg) + ", "));
        pgMap().states().forEach((state, count) -> out.append(count + " " + state + ", "));
        return out + "after " + Duration.ofNanos(simulation.nowNanos());
    }

    public ExcusedObjects excused() {
        return excused;
    }
}
