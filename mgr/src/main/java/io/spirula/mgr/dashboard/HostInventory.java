package io.spirula.mgr.dashboard;

import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.mgr.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The hosts with their daemons, from the metadata that daemons report when they start. Used on the reactor. */
final class HostInventory {
    /** A daemon, such as the OSD with the id 3. */
    record Daemon(String type, String id) {}

    private final ClusterView cluster;
    private Map<String, List<Daemon>> known = Map.of();
    private long knownEpochs = -1;

    HostInventory(ClusterView cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the daemons by host name. The result is cached, and rebuilt from the daemons' metadata only after a
     * cluster map has changed.
     */
    Map<String, List<Daemon>> daemons() {
        long epochs = cluster.osdMap().epoch() + ((long) cluster.monMap().epoch() << 32);
        if (epochs != knownEpochs) {
            knownEpochs = epochs;
            known = read();
        }
        return known;
    }

    /**
     * Returns the host names and IP addresses for the dashboard's self-signed certificate. They are the loopback
     * addresses and all monitor hosts, because every manager runs in a monitor's process.
     */
    List<String> ofManagers() {
        List<String> all = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        cluster.monMap().monitors().forEach((name, monitor) -> {
            all.add(cluster.metadata().ofMonitor(name).getOrDefault("hostname", "localhost"));
            monitor.addrs().list().forEach(addr -> all.add(addr.host()));
        });
        return all;
    }

    private Map<String, List<Daemon>> read() {
        Map<String, List<Daemon>> hosts = new TreeMap<>();
        for (String name : cluster.monMap().monitors().keySet()) {
            add(hosts, cluster.metadata().ofMonitor(name), new Daemon("mon", name));
        }
        for (int osd : OsdIdParser.existing(cluster.osdMap())) {
            add(hosts, cluster.metadata().ofOsd(osd), new Daemon("osd", Integer.toString(osd)));
        }
        return hosts;
    }

    private static void add(Map<String, List<Daemon>> hosts, Map<String, String> metadata, Daemon daemon) {
        String host = metadata.get("hostname");
        if (host != null) {
            hosts.computeIfAbsent(host, h -> new ArrayList<>()).add(daemon);
        }
    }
}
