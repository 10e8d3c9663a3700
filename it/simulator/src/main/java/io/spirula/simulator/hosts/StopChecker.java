package io.spirula.simulator.hosts;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.PgId;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.RetiredDisk;
import io.spirula.osd.store.CollectionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks each stop, erasure and upgrade that the manager has ordered against what the daemons and disks really have. A
 * recent fault excuses the copies and monitors that it has hit, because the manager may have decided before it knew.
 */
final class StopChecker {
    /** The time of something that has not happened. */
    static final long NEVER = Long.MIN_VALUE / 2;

    /** The longest time from a fault, through its detection and an outage of the monitors, to an ordered stop. */
    private static final Duration RECENT = Duration.ofSeconds(90);

    private final SimSite site;

    /** The start of the names of the objects that never change. */
    private String constantNames = "";

    private final Map<String, Integer> constantObjects = new TreeMap<>();

    /** The disks that have served until their hosts restarted into a bad release. */
    private final List<SimDisk> failed = new ArrayList<>();

    StopChecker(SimSite site) {
        this.site = site;
    }

    /** Notes the copies of the objects that never change, and begins to watch the quorum. */
    void begin(String prefix) {
        constantNames = prefix;
        site.disks().flatMap(this::constantObjectsOn).forEach(name -> constantObjects.merge(name, 1, Integer::sum));
        watchQuorum();
    }

    private Stream<String> constantObjectsOn(SimDisk disk) {
        return disk.osd.store().collections().stream()
                .filter(collection -> collection.pg() != null)
                .flatMap(collection -> disk.osd.objects(collection).stream())
                .filter(object -> object.name().utf8().startsWith(constantNames))
                .map(object -> object.pool() + "/" + object.name().utf8());
    }

    private boolean isRecent(long nanos) {
        return site.simulation.nowNanos() - nanos < RECENT.toNanos();
    }

    private boolean isExcused(SimDisk disk) {
        return isRecent(disk.server.crashedNanos) || isRecent(disk.lostNanos);
    }

    void beforeStop(SimDisk disk) {
        ClusterState state = site.state();
        OsdMap map = state.map();
        // The manager may have taken the OSD for stopped already.
        if (!disk.serves() || !disk.isIn(state) || isRecent(disk.server.returnedNanos)) {
            return;
        }
        boolean isRetired = RetiredDisk.isRetired(state, disk.known);
        List<SimDisk> others = site.disks().filter(other -> !other.equals(disk)).toList();
        map.pools().forEach((id, pool) -> {
            for (int seed = 0; seed < pool.pgNum(); seed++) {
                PgId pg = new PgId(id, seed);
                List<Integer> acting = map.pgToUpActing(pg).acting();
                Predicate<SimDisk> serves = other -> other.isIn(state) && other.serves() && acting.contains(other.id());
                long left = others.stream().filter(serves).count();
                if (!acting.contains(disk.id())) {
                    continue;
                }
                if (isRetired) {
                    site.fail(disk.name() + " is retired, but " + pg + " is still on " + acting);
                } else if (left + 1 == pool.minSize()
                        && others.stream()
                                .filter(serves.negate())
                                .noneMatch(other -> isExcused(other) && has(other, pg))) {
                    site.fail("the stop of " + disk.name() + " takes " + pg + " on " + acting + " below min_size");
                }
            }
        });
    }

    private static boolean has(SimDisk disk, PgId pg) {
        return disk.osd.contents().collections().stream()
                .map(CollectionId::pg)
                .anyMatch(shard -> shard != null && shard.pg().equals(pg));
    }

    /** Returns the servers of the monitors in the newest map. A manager knows it only while there is a quorum. */
    private List<SimServer> members() {
        List<String> names = site.cluster.monitors().stream()
                .map(monitor -> monitor.daemon().monmap().map())
                .max(Comparator.comparingLong(MonMap::epoch))
                .orElseThrow()
                .ranks();
        return site.servers.stream()
                .filter(server -> names.contains(server.name))
                .toList();
    }

    void beforeStop(HomeMonitor monitor) {
        List<SimServer> members = members();
        long running = members.stream().filter(server -> server.monitor.isUp()).count();
        boolean isExcused = members.stream()
                .anyMatch(server -> server.equals(monitor.server)
                        ? isRecent(server.returnedNanos) || isRecent(server.monitorCrashedNanos)
                        : !server.monitor.isUp() && isRecent(server.monitorCrashedNanos));
        if (members.contains(monitor.server) && running == members.size() / 2 + 1 && !isExcused) {
            site.fail("the stop of " + monitor.name() + " leaves " + (running - 1) + " of " + members.size()
                    + " monitors");
        }
    }

    /** Checks that no change of the monitor map leaves the majority to monitors that were told to stop. */
    private void watchQuorum() {
        List<SimServer> members = members();
        List<String> stopped = members.stream()
                .filter(server -> server.monitor.isStopping() && !isRecent(server.monitorCrashedNanos))
                .filter(server -> !server.isLost && server.returnedNanos >= server.crashedNanos)
                .map(server -> server.name)
                .toList();
        if (members.size() - stopped.size() <= members.size() / 2
                && members.stream().noneMatch(server -> isRecent(server.returnedNanos))) {
            site.fail("the monitors " + stopped + " of " + members.size() + " are stopped");
        }
        site.cluster.later(Duration.ofMillis(500), this::watchQuorum);
    }

    /** Checks that the other disks have all copies or shards of the objects that never change. */
    void beforeErasure(SimDisk disk) {
        ClusterState state = site.state();
        Map<String, Integer> copies = new TreeMap<>();
        site.disks()
                .filter(other -> !other.equals(disk) && !other.isErased)
                .filter(other -> other.isIn(state) && !other.isDead || isRecent(other.lostNanos))
                .flatMap(this::constantObjectsOn)
                .forEach(name -> copies.merge(name, 1, Integer::sum));
        constantObjectsOn(disk)
                .filter(name -> copies.getOrDefault(name, 0) < constantObjects.getOrDefault(name, 0))
                .findFirst()
                .ifPresent(name -> site.fail(disk.name() + " is erased, although " + name + " has only "
                        + copies.getOrDefault(name, 0) + " other copies"));
    }

    /** Checks that no host follows another one into a release that has failed there. */
    void beforeUpgrade(SimServer server) {
        if (server.installed.flaw() == SimRelease.Flaw.NONE) {
            return;
        }
        ClusterState state = site.state();
        failed.stream()
                .filter(disk -> disk.server.running.equals(server.installed))
                .filter(disk -> disk.isIn(state) && state.weightOf(disk.id()) > 0)
                .findFirst()
                .ifPresent(
                        disk -> site.fail(server.name + " gets a release with which " + disk.name() + " has failed"));
        server.disks.values().stream().filter(SimDisk::serves).forEach(failed::add);
    }
}
