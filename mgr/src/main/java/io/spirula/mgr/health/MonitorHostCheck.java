package io.spirula.mgr.health;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.HostName;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns if the monitors would lose their quorum with one host, although the cluster has the three hosts that could
 * prevent it. Counts the monitors of the monitor map: those that are down have their own check.
 */
final class MonitorHostCheck {
    private static final int HOSTS_NEEDED = 3;

    /**
     * A daemon's place. Daemons are on the same host if they share a name or an address.
     *
     * @param host the host name that the daemon has reported; empty if it has never run
     */
    record Place(String host, EntityAddr addr) {
        static Place of(Map<String, String> metadata, EntityAddrs addrs) {
            return new Place(
                    HostName.brief(metadata.getOrDefault("hostname", "")),
                    addrs.isEmpty() ? EntityAddr.NONE : addrs.front());
        }
    }

    private final Map<String, String> hostsByAddress = new HashMap<>();

    private MonitorHostCheck() {}

    static void check(MonitorStateSnapshot state, Consumer<HealthCheck> checks) {
        SortedMap<String, Place> monitors = new TreeMap<>();
        state.monMap()
                .members()
                .forEach(mon ->
                        monitors.put(mon.name(), Place.of(state.metadata().ofMonitor(mon.name()), mon.addrs())));
        OsdMap map = state.osdMap();
        Stream<Place> osds = IntStream.range(0, map.maxOsd())
                .filter(osd -> map.exists(osd)
                        && map.isIn(osd)
                        && !map.osd(osd).client().isEmpty())
                .mapToObj(osd ->
                        Place.of(state.metadata().ofOsd(osd), map.osd(osd).client()));
        check(monitors, osds, checks);
    }

    static void check(SortedMap<String, Place> monitors, Stream<Place> osds, Consumer<HealthCheck> checks) {
        MonitorHostCheck places = new MonitorHostCheck();
        SortedMap<String, List<String>> byHost = new TreeMap<>();
        monitors.forEach((name, place) -> byHost.computeIfAbsent(places.hostOf(place), _ -> new ArrayList<>())
                .add("mon." + name));
        int total = monitors.size();
        int quorum = total / 2 + 1;
        List<String> details = new ArrayList<>();
        byHost.forEach((host, names) -> {
            if (total - names.size() < quorum) {
                details.add("host " + host + " has " + String.join(", ", names) + "; without it, "
                        + (total - names.size()) + " of " + total + " monitors remain, and a quorum needs " + quorum);
            }
        });
        if (details.isEmpty()) {
            return;
        }
        SortedSet<String> others = osds.map(places::hostOf).collect(Collectors.toCollection(TreeSet::new));
        others.removeAll(byHost.keySet());
        if (byHost.size() + others.size() >= HOSTS_NEEDED) {
            int count = details.size();
            others.stream().limit(HOSTS_NEEDED).forEach(host -> details.add("host " + host + " has no monitor"));
            String summary =
                    "the monitors do not survive the loss of a host (" + total + " on " + byHost.size() + " host(s))";
            checks.accept(new HealthCheck("MON_HOST_REDUNDANCY", HealthCheck.WARN, summary, count, details));
        }
    }

    private String hostOf(Place place) {
        InetAddress ip = place.addr.ip();
        String address = ip != null && ip.isLoopbackAddress() ? "localhost" : place.addr.host();
        return hostsByAddress.computeIfAbsent(
                address, _ -> place.host.isEmpty() ? address : CommandInvocation.shown(place.host));
    }
}
