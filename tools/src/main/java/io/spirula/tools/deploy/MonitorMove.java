package io.spirula.tools.deploy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives monitors the new addresses of their hosts. A monitor listens at the address in its own copy of the monitor map.
 * If its host has lost that address, it cannot start and learn a newer map, so the map is written into its store.
 *
 * @param moved the hosts by name, at their new addresses
 */
record MonitorMove(Deployment deployment, Map<String, HostIdentity> moved) {
    private static final Duration START = Duration.ofMinutes(2);

    private record Store(String name, Host host, MonMap map) {}

    /** Moves one monitor, while the others keep the quorum. */
    void withQuorum(HostIdentity host, int port) {
        String name = host.name();
        deployment
                .cluster()
                .run(
                        "mon set-addrs",
                        Map.of("name", name, "addrs", at(host.address(), port).toString()));
        rejoin(host);
    }

    /** Brings back a monitor whose new address the quorum knows. */
    void rejoin(HostIdentity host) {
        String name = host.name();
        Map<String, Store> stores = new TreeMap<>();
        stop(name, host.host(), stores);
        if (stores.isEmpty() && !deployment.isDryRun()) {
            deployment
                    .out()
                    .println(name + ": its monitor has no store: run 'spirula add-host " + host.address() + "'");
            return;
        }
        stores.values().forEach(store -> inject(store, withNewAddresses(store.map)));
        // The cluster may not answer before this monitor is back. On a host in maintenance, the unit does not start.
        deployment.run(host.host(), name, "start mon." + name, HostScript.RESUME_MONITOR.with(name));
        deployment.await(
                "mon." + name + " is in the quorum",
                START,
                () -> deployment.quorum().contains(name) || deployment.isInMaintenance(name) ? null : "it is not");
    }

    /**
     * Stops all monitors that can be reached, and gives them one map with the new addresses. Needs no quorum.
     *
     * @param local the host whose ceph.conf this program uses, if it is to learn the addresses, too
     * @throws DeployException if half of the monitors or more cannot be reached; none has been changed then
     */
    void offline(List<Host> local) {
        Map<String, Store> stores = new TreeMap<>();
        try {
            moved.values().forEach(host -> stop(host.name(), host.host(), stores));
            if (deployment.isDryRun()) {
                deployment.step("all monitors", "stop, take the new addresses, and start");
                return;
            }
            if (stores.isEmpty()) {
                throw new DeployException("no monitor answers, and " + String.join(", ", moved.keySet())
                        + " has none: also name each monitor's host that has a new address");
            }
            MonMap known = newest(stores);
            if (local.stream()
                    .map(Deployment::fsidOf)
                    .anyMatch(
                            fsid -> !fsid.isEmpty() && !fsid.equals(known.fsid().toString()))) {
                throw new DeployException("mon." + String.join(", mon.", stores.keySet())
                        + " is of another cluster than this host's ceph.conf, so nothing was changed");
            }
            Map<String, Host> others = new TreeMap<>();
            for (MonInfo monitor : known.members()) {
                Host host = deployment.hosts().apply(monitor.addrs().front().host());
                if (!moved.containsKey(monitor.name()) && Deployment.answersAs(host, monitor.name())) {
                    others.put(monitor.name(), host);
                }
            }
            requireMajority(known, name -> stores.containsKey(name) || others.containsKey(name));
            others.forEach((name, host) -> stop(name, host, stores));
            MonMap map = withNewAddresses(newest(stores));
            stores.keySet().retainAll(map.ranks()); // A removed monitor stays stopped.
            requireMajority(map, stores::containsKey);
            String conf = HostScript.WRITE_CONF.with("[global]\n\tfsid = " + map.fsid() + "\n\tmon_host = "
                    + map.members().stream()
                            .map(one -> "[v2:" + one.addrs().front().hostPort() + "]")
                            .collect(Collectors.joining(" ")));
            for (Store store : stores.values()) {
                deployment.run(store.host, store.name, "write /etc/ceph/ceph.conf", conf);
                inject(store, map);
            }
            local.forEach(host -> deployment.run(host, "this host", "write /etc/ceph/ceph.conf", conf));
        } finally {
            stores.values().forEach(store -> resume(store.name, store.host));
        }
        deployment.retry("the monitors have a quorum", START, deployment::quorum);
    }

    /** Reports a failure without throwing it, so that the other monitors start, too. */
    private void resume(String name, Host host) {
        try {
            deployment.run(host, name, "start mon." + name, HostScript.RESUME_MONITOR.with(name));
        } catch (DeployException e) {
            deployment.out().println("warning: " + e.getMessage());
        }
    }

    private static void requireMajority(MonMap map, Predicate<String> isReached) {
        List<String> missing = map.ranks().stream().filter(isReached.negate()).toList();
        if (2 * missing.size() >= map.size()) {
            throw new DeployException("a quorum needs more of the monitors " + String.join(", ", missing)
                    + ", so nothing was changed: name their hosts and new addresses in the same command, or if they"
                    + " are lost, see docs/operate/backup.md");
        }
    }

    private static MonMap newest(Map<String, Store> stores) {
        if (stores.values().stream().map(store -> store.map.fsid()).distinct().count() > 1) {
            throw new DeployException("the monitors " + String.join(", ", stores.keySet())
                    + " belong to several clusters, so nothing was changed");
        }
        return stores.values().stream()
                .map(Store::map)
                .max(Comparator.comparingInt(MonMap::epoch))
                .orElseThrow();
    }

    private void stop(String name, Host host, Map<String, Store> stores) {
        String map;
        try {
            map = deployment.run(
                    host, name, "stop mon." + name + " and read its map", HostScript.EXTRACT_MONMAP.with(name));
        } catch (DeployException e) {
            resume(name, host); // The script may have stopped it.
            throw e;
        }
        if (!map.isEmpty()) {
            stores.put(
                    name,
                    new Store(
                            name,
                            host,
                            MonMap.CODEC.fromBytes(
                                    Bytes.wrap(Base64.getMimeDecoder().decode(map)))));
        }
    }

    private void inject(Store store, MonMap map) {
        if (!store.map.members().equals(map.members())) {
            String encoded = Base64.getEncoder().encodeToString(map.encoded().toArray());
            deployment.run(
                    store.host,
                    store.name,
                    "write the new monitor map",
                    HostScript.INJECT_MONMAP.with(store.name, encoded));
        }
    }

    /** Keeps the ranks, ports and weights, which removing and adding a monitor with monmaptool would not. */
    private MonMap withNewAddresses(MonMap map) {
        return map.withMembers(map.members().stream()
                .map(monitor -> {
                    HostIdentity host = moved.get(monitor.name());
                    return host == null
                            ? monitor
                            : monitor.withAddrs(
                                    at(host.address(), monitor.addrs().front().port()));
                })
                .toList());
    }

    private static EntityAddrs at(String address, int port) {
        return EntityAddrs.of(EntityAddr.msgr2(new InetSocketAddress(InetAddress.ofLiteral(address), port), 0));
    }
}
