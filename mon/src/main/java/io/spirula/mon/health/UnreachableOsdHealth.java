package io.spirula.mon.health;

import static io.spirula.common.config.MgrConf.MGR_STATS_PERIOD;
import static io.spirula.common.config.MonConf.MON_HEALTH_MAX_DETAIL;

import io.spirula.common.config.Config;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.failure.UnreachableOsds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The check OSD_UNREACHABLE, which names OSDs that others cannot reach (inbound), and OSDs that cannot reach others or
 * the manager (outbound). Ceph has no such check.
 */
public final class UnreachableOsdHealth {
    private static final Duration SILENCE = Duration.ofMinutes(1);
    private static final int MISSED_REPORTS = 4;
    private static final int NAMED_MAX = 4;

    private final OsdMap map;
    private final IntFunction<String> hostNames;
    private final Map<Integer, String> hosts = new HashMap<>();
    private final SortedMap<Integer, List<UnreachablePort>> inbound = new TreeMap<>();
    private final SortedMap<Integer, List<UnreachablePort>> outbound = new TreeMap<>();

    private UnreachableOsdHealth(OsdMap map, IntFunction<String> hostNames) {
        this.map = map;
        this.hostNames = hostNames;
    }

    /**
     * Raises the check if it fails.
     *
     * @param manager the address of the active manager; none if OSDs cannot be expected to report to it
     * @param hostNames returns the name of an OSD's host
     */
    public static void check(
            UnreachableOsds known,
            OsdMap map,
            EntityAddrs manager,
            IntFunction<String> hostNames,
            Config config,
            Consumer<HealthCheck> checks) {
        UnreachableOsdHealth health = new UnreachableOsdHealth(map, hostNames);
        health.blame(known.ports(map));
        Duration missed = config.get(MGR_STATS_PERIOD).multipliedBy(MISSED_REPORTS);
        List<Integer> silent =
                manager.isEmpty() ? List.of() : known.silent(map, missed.compareTo(SILENCE) > 0 ? missed : SILENCE);
        Set<Integer> osds = new HashSet<>(silent);
        osds.addAll(health.inbound.keySet());
        osds.addAll(health.outbound.keySet());
        if (osds.isEmpty()) {
            return;
        }
        Stream<String> ofPorts = Stream.concat(
                health.inbound.entrySet().stream().map(e -> health.inbound(e.getKey(), e.getValue())),
                health.outbound.entrySet().stream().map(e -> health.outbound(e.getKey(), e.getValue())));
        Stream<String> ofSilence = silent.stream()
                .map(osd -> health.subject(osd) + "outbound: its reports do not reach the manager at "
                        + manager.front().hostPort());
        List<String> details = Stream.concat(ofPorts, ofSilence)
                .limit(config.get(MON_HEALTH_MAX_DETAIL))
                .toList();
        String summary = osds.size() + " osds cannot be reached, or cannot reach other daemons";
        checks.accept(new HealthCheck("OSD_UNREACHABLE", HealthCheck.WARN, summary, osds.size(), details));
    }

    /**
     * Assigns each port to the end that has trouble with more hosts, or else with more OSDs, or else to the OSD that
     * listens. Otherwise one firewall would put all healthy peers on the list.
     */
    private void blame(List<UnreachablePort> ports) {
        Map<Integer, Set<Integer>> sources = new HashMap<>();
        Map<Integer, Set<Integer>> targets = new HashMap<>();
        for (UnreachablePort port : ports) {
            sources.computeIfAbsent(port.to(), _ -> new HashSet<>()).add(port.from());
            targets.computeIfAbsent(port.from(), _ -> new HashSet<>()).add(port.to());
        }
        Map<Integer, Long> inward = spread(sources);
        Map<Integer, Long> outward = spread(targets);
        for (UnreachablePort port : ports) {
            if (outward.getOrDefault(port.from(), 0L) > inward.getOrDefault(port.to(), 0L)) {
                outbound.computeIfAbsent(port.from(), _ -> new ArrayList<>()).add(port);
            } else {
                inbound.computeIfAbsent(port.to(), _ -> new ArrayList<>()).add(port);
            }
        }
    }

    /** Returns numbers that order sets of OSDs by the number of their hosts, and then by their size. */
    private Map<Integer, Long> spread(Map<Integer, Set<Integer>> sets) {
        Map<Integer, Long> spread = new HashMap<>();
        sets.forEach((osd, others) ->
                spread.put(osd, others.stream().map(this::host).distinct().count() << 32 | others.size()));
        return spread;
    }

    private String inbound(int osd, List<UnreachablePort> ports) {
        Set<Integer> peers = ports.stream().map(UnreachablePort::from).collect(Collectors.toCollection(TreeSet::new));
        Stream<String> addrs = ports.stream()
                .sorted(Comparator.comparing(UnreachablePort::role))
                .map(port -> port.addr().hostPort() + " ("
                        + port.role().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")");
        return subject(osd) + "inbound: " + some(peers.stream().map(this::name)) + " cannot reach it at " + some(addrs);
    }

    private String outbound(int osd, List<UnreachablePort> ports) {
        SortedMap<Integer, Set<String>> byPeer = new TreeMap<>();
        ports.forEach(port -> byPeer.computeIfAbsent(port.to(), _ -> new TreeSet<>())
                .add(port.addr().hostPort()));
        return subject(osd) + "outbound: it cannot reach "
                + some(byPeer.entrySet().stream()
                        .map(e -> name(e.getKey()) + " at " + String.join(" and ", e.getValue())));
    }

    private String subject(int osd) {
        return name(osd) + (map.isUp(osd) ? " is up, " : " is down, ");
    }

    private String name(int osd) {
        return "osd." + osd + " on " + host(osd);
    }

    private String host(int osd) {
        return hosts.computeIfAbsent(osd, hostNames::apply);
    }

    private static String some(Stream<String> items) {
        List<String> all = items.distinct().toList();
        return all.size() <= NAMED_MAX
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, NAMED_MAX)) + " and " + (all.size() - NAMED_MAX) + " more";
    }
}
