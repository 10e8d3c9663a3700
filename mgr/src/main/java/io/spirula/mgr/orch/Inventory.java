package io.spirula.mgr.orch;

import io.spirula.common.config.HostName;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddr;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.gateway.KnownGateway;
import io.spirula.mgr.osd.OsdSafety;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.PgSummary;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.mgr.plan.RetiredDisk;
import io.spirula.mgr.stats.PgMap;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts and their daemons at one moment. A daemon has a name such as {@code osd.3} or {@code rgw.h1}.
 *
 * @param received the reports of the servers that run
 * @param areReportsComplete false while a server that runs may have yet to report to this manager
 */
record Inventory(
        ClusterState state,
        MonitorStateSnapshot cluster,
        PgMap pgMap,
        List<KnownGateway> gateways,
        SortedMap<String, ServerReports.Received> received,
        boolean areReportsComplete) {
    /** Returns the state for the plans. */
    static ClusterState stateOf(MonitorStateSnapshot cluster, PgMap pgMap) {
        Map<String, EntityAddr> monitors = new LinkedHashMap<>();
        cluster.monMap()
                .members()
                .forEach(monitor -> monitors.put(monitor.name(), monitor.addrs().front()));
        List<String> ranks = cluster.monMap().ranks();
        Map<String, String> records = new TreeMap<>();
        cluster.store()
                .subMap(ClusterState.RECORDS, ClusterState.RECORDS + Character.MAX_VALUE)
                .forEach((key, value) -> records.put(key.substring(ClusterState.RECORDS.length()), value.utf8()));
        var state = new ClusterState(
                cluster.osdMap(),
                monitors,
                cluster.quorum().stream()
                        .filter(rank -> rank < ranks.size())
                        .map(ranks::get)
                        .toList(),
                records,
                Map.of(),
                cluster.osdMap().pools().keySet().stream()
                        .mapToLong(pgMap::rawBytes)
                        .sum());
        return PoolPlan.awaitsPgs(state)
                ? state.withPgs(pgMap.pgStats().entrySet().stream()
                        .map(pg -> PgSummary.of(pg.getKey(), pg.getValue()))
                        .toList())
                : state;
    }

    OsdMap map() {
        return state.map();
    }

    OsdSafety safety() {
        return new OsdSafety(map(), pgMap);
    }

    /** Returns the report of a host's server, if that runs. */
    Optional<HostReport> report(String host) {
        return Optional.ofNullable(received.get(host)).map(ServerReports.Received::report);
    }

    /** Returns whether a host's server has answered the last request to examine the host. */
    boolean hasScanned(String host) {
        return report(host)
                .filter(report -> report.scan().number() >= state.host(host).scans())
                .isPresent();
    }

    boolean isOffline(String host) {
        return areReportsComplete && !received.containsKey(host);
    }

    /** Returns the hosts that run a server. One of release 0.2 has only the records of its disks. */
    SortedSet<String> servers() {
        SortedSet<String> names = new TreeSet<>(state.hosts().keySet());
        names.removeIf(host -> state.host(host).state() == HostRecord.State.GONE);
        state.disks().forEach(disk -> names.add(disk.host()));
        return names;
    }

    /** Returns whether a host runs a server, or has daemons that the operator runs. */
    boolean knows(String host) {
        return servers().contains(host)
                || bucketOf(host).isPresent()
                || !monitorsOf(host).isEmpty();
    }

    /** Returns the id of the CRUSH host with this name. */
    Optional<Integer> bucketOf(String host) {
        CrushMap crush = map().crushMap();
        return Optional.ofNullable(crush.itemId(host))
                .filter(id -> id < 0 && Objects.requireNonNull(crush.bucket(id)).type() == crush.typeId("host"));
    }

    /** Returns the host that runs an OSD. That may be in the CRUSH host of another server on its node. */
    String hostOf(int osd) {
        return state.disk(osd).map(KnownDisk::host).orElseGet(() -> state.hostOf(osd));
    }

    List<Integer> osdsOf(String host) {
        return Stream.concat(
                        state.disks().stream()
                                .filter(disk -> disk.host().equals(host))
                                .map(KnownDisk::osd),
                        bucketOf(host).stream()
                                .flatMap(bucket -> map().crushMap().leaves(bucket).stream())
                                .filter(osd ->
                                        map().exists(osd) && state.disk(osd).isEmpty()))
                .sorted()
                .toList();
    }

    List<String> monitorsOf(String host) {
        return state.monitors().keySet().stream()
                .filter(name -> state.hostOfMonitor(name)
                        .map(host::equals)
                        .orElseGet(() ->
                                name.equals(host) || isOn(cluster.metadata().ofMonitor(name), host)))
                .toList();
    }

    private static boolean isOn(Map<String, String> metadata, String host) {
        return HostName.brief(metadata.getOrDefault("hostname", "")).equals(host);
    }

    /** Returns all daemons that the cluster expects on a host. */
    List<String> daemonsOf(String host) {
        Stream<String> inMaps = Stream.of(
                        monitorsOf(host).stream().map(name -> "mon." + name),
                        osdsOf(host).stream().map(osd -> "osd." + osd),
                        metadataServers()
                                .filter(mds -> isOn(cluster.metadata().ofMds(mds.gid()), host))
                                .map(mds -> "mds." + mds.name()),
                        gateways.stream()
                                .filter(gateway ->
                                        HostName.brief(gateway.report().host()).equals(host))
                                .map(Inventory::nameOf))
                .flatMap(names -> names);
        Stream<String> reported = Stream.concat(
                report(host).stream().flatMap(report -> report.daemons().keySet().stream()),
                state.host(host).stopped().stream());
        return Stream.concat(inMaps, reported.filter(name -> name.matches("(mds|rgw)\\..*")))
                .distinct()
                .toList();
    }

    List<String> runningOn(String host) {
        return daemonsOf(host).stream().filter(this::isRunning).toList();
    }

    Stream<MdsInfo> metadataServers() {
        return cluster.fsMap().daemons().values().stream().filter(mds -> !mds.isLaggy());
    }

    Stream<String> runningGateways() {
        return gateways.stream().filter(KnownGateway::up).map(Inventory::nameOf);
    }

    /** Returns the name that a server has for its own gateway, which the roster numbers after a change of its port. */
    private static String nameOf(KnownGateway gateway) {
        String own = "rgw." + HostName.brief(gateway.report().host());
        return gateway.report().key().equals("client." + own)
                ? own
                : "rgw." + gateway.name().replaceFirst("^rgw\\.", "").replace(' ', '_');
    }

    /** Returns the ids of those daemons that have a type, such as {@code osd}. */
    static List<String> ids(String type, Collection<String> daemons) {
        return daemons.stream()
                .filter(daemon -> daemon.startsWith(type + "."))
                .map(daemon -> daemon.substring(type.length() + 1))
                .toList();
    }

    static NavigableSet<Integer> osdsAmong(Collection<String> daemons) {
        return ids("osd", daemons).stream()
                .filter(OsdIdParser::isOne)
                .map(OsdIdParser::parse)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether the maps show a daemon as running. */
    boolean isRunning(String daemon) {
        String id = daemon.substring(daemon.indexOf('.') + 1);
        return switch (daemon.substring(0, Math.max(0, daemon.indexOf('.')))) {
            case "mon" -> state.quorum().contains(id);
            case "osd" -> osdsAmong(List.of(daemon)).stream().anyMatch(map()::isUp);
            case "mds" -> metadataServers().anyMatch(mds -> mds.name().equals(id));
            default -> runningGateways().anyMatch(daemon::equals);
        };
    }

    /** Returns those of a host's former daemons that have yet to return, and are still wanted. */
    List<String> missing(String host, List<String> former) {
        List<String> expected = daemonsOf(host);
        Map<String, String> problems =
                report(host).<Map<String, String>>map(HostReport::daemons).orElse(Map.of());
        return former.stream()
                .filter(daemon ->
                        expected.contains(daemon) && !state.host(host).stopped().contains(daemon))
                .filter(daemon ->
                        osdsAmong(List.of(daemon)).stream().noneMatch(osd -> isRetired(osd) || state.isDestroyed(osd)))
                .filter(daemon ->
                        !isRunning(daemon) || !problems.getOrDefault(daemon, "").isEmpty())
                .toList();
    }

    boolean isRetired(int osd) {
        return state.disk(osd)
                .filter(disk -> RetiredDisk.isRetired(state, disk))
                .isPresent();
    }

    /** Returns an OSD's size as a CRUSH weight, once it has reported. An earlier report may be of a former disk. */
    OptionalLong sizeOf(int osd) {
        OsdStat stat = pgMap.osds().get(osd);
        return stat != null
                        && map().isUp(osd)
                        && stat.upFrom() >= map().osd(osd).info().upFrom()
                        && stat.statfs().total() > 0
                ? OptionalLong.of(Math.max(1, stat.statfs().total() >> 24))
                : OptionalLong.empty();
    }
}
