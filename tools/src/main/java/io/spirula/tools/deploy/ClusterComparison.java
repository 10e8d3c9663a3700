package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Compares the monitors, the CRUSH weights and the daemons' addresses with what they should be.
 *
 * @param inventory the addresses of the hosts with separate daemons, by name
 * @param servers the names of the hosts that run {@code spirula server}
 * @param inMaintenance the names of the daemons that are stopped on purpose
 * @param quorum the answer of {@code quorum_status}
 * @param osdMap the answer of {@code osd dump}
 * @param usage the answer of {@code osd df}
 * @param osds the ids of the OSDs by the names of their hosts
 */
record ClusterComparison(
        Map<String, String> inventory,
        Set<String> servers,
        Set<String> inMaintenance,
        JsonNode quorum,
        JsonNode osdMap,
        JsonNode usage,
        Map<String, List<String>> osds) {
    /** The number of monitors that survives the loss of one host. */
    static final int MONITORS = 3;

    private static final double KIB_PER_TIB = 1L << 30;
    private static final double WEIGHT_TOLERANCE = 0.1;

    /** An OSD rounds its initial weight to four places. */
    private static final double WEIGHT_PRECISION = 0.0002;

    private static final int MOST_LINES = 20;

    /**
     * One way in which the cluster is not as it should be.
     *
     * @param isDangerous whether it costs availability
     * @param remedy the command that fixes it, with its condition if it has one
     */
    record Difference(boolean isDangerous, String text, String remedy) {
        @Override
        public String toString() {
            return (isDangerous ? "DANGER: " : "warning: ") + text + ": " + remedy;
        }
    }

    /** Reads a cluster, and prints its differences. Returns the exit code of {@code doctor}: 1 if one is dangerous. */
    static int print(Deployment deployment) {
        PrintStream out = deployment.out();
        List<Difference> differences;
        try {
            differences = new ClusterComparison(
                            deployment.inventory(),
                            deployment.servers(),
                            Maintenance.daemons(deployment),
                            deployment.cluster().run("quorum_status"),
                            deployment.cluster().run("osd dump"),
                            deployment.cluster().run("osd df"),
                            deployment.osds())
                    .differences();
        } catch (DeployException e) {
            out.println("warning: monitors, weights and addresses were not compared: " + e.getMessage());
            return 0;
        }
        differences.stream().limit(MOST_LINES).forEach(out::println);
        if (differences.isEmpty()) {
            out.println("monitors, weights and addresses are as they should be");
        } else if (differences.size() > MOST_LINES) {
            out.println("warning: there are " + (differences.size() - MOST_LINES) + " more differences");
        }
        return differences.stream().anyMatch(Difference::isDangerous) ? 1 : 0;
    }

    List<Difference> differences() {
        List<Difference> found = new ArrayList<>();
        compareMonitors(found);
        compareMonitorAddresses(found);
        compareOsdAddresses(found);
        compareWeights(found);
        return found;
    }

    private void compareMonitors(List<Difference> found) {
        List<String> monitors = quorum.at("/monmap/mons").findValuesAsText("name");
        List<String> present = Deployment.texts(quorum.path("quorum_names"));
        for (String name : monitors) {
            if (!present.contains(name) && inMaintenance.contains("mon." + name)) {
                found.add(new Difference(
                        false,
                        "mon." + name + " is stopped for maintenance",
                        "stop no other host until 'spirula maintenance exit'"));
            } else if (!present.contains(name)) {
                boolean isOfServer = !servers.isEmpty() && !inventory.containsKey(name);
                found.add(new Difference(
                        !isOfServer,
                        "mon." + name + " is not in the quorum",
                        isOfServer
                                ? "start its server. The servers replace it once its disk is marked out"
                                : "run 'systemctl start ceph-mon@" + name
                                        + "' on its host, 'spirula add-host ADDRESS' after a reinstallation,"
                                        + " or if the host is lost, 'spirula remove-host " + name + "'"));
            }
        }
        if (!servers.isEmpty()) {
            return; // Servers choose the number of monitors themselves.
        }
        int count = monitors.size();
        List<String> commands = inventory.entrySet().stream()
                .filter(host -> !monitors.contains(host.getKey()))
                .limit(Math.max(1, MONITORS - count))
                .map(host -> "'spirula add-host " + host.getValue() + " --monitor'")
                .toList();
        if (count < MONITORS && count + commands.size() >= MONITORS) {
            found.add(new Difference(
                    true,
                    "the cluster has " + (count == 1 ? "1 monitor" : count + " monitors") + ", and needs " + MONITORS
                            + " to survive the loss of a host",
                    "run " + String.join(" and ", commands)));
        } else if (count == 2) {
            found.add(new Difference(
                    false,
                    "the cluster has 2 monitors, and stops if either does",
                    "add a third host with 'spirula add-host ADDRESS'"));
        } else if (count % 2 == 0 && !commands.isEmpty() && present.size() == count) {
            found.add(new Difference(
                    false,
                    count + " monitors survive no more failures than " + (count - 1),
                    "run " + commands.getFirst()));
        }
    }

    private void compareMonitorAddresses(List<Difference> found) {
        for (JsonNode monitor : quorum.at("/monmap/mons")) {
            String name = monitor.path("name").asText();
            String listed = inventory.get(name);
            String actual = ipOf(monitor);
            if (listed != null && !actual.isEmpty() && !isSame(listed, actual)) {
                found.add(new Difference(
                        false,
                        "mon." + name + " has the address " + actual + ", and its host is listed at " + listed,
                        "run 'spirula set-address " + name + " " + actual + "', or the same with " + listed));
            }
        }
    }

    /** An OSD is right to prefer the monitors' network if ssh reaches its host through another. */
    private void compareOsdAddresses(List<Difference> found) {
        osds.forEach((host, ids) -> {
            String listed = inventory.get(host);
            for (JsonNode osd : osdMap.path("osds")) {
                String id = osd.path("osd").asText();
                String actual = ipOf(osd);
                if (listed != null
                        && ids.contains(id)
                        && Deployment.isUp(osd)
                        && !actual.isEmpty()
                        && !isSame(listed, actual)
                        && nearnessToMonitors(listed) >= nearnessToMonitors(actual)) {
                    found.add(new Difference(
                            false,
                            "osd." + id + " listens at " + actual + ", and its host " + host + " is listed at "
                                    + listed,
                            "run 'spirula set-address " + host + " " + listed + "', or the same with " + actual
                                    + " if that is the host's own address"));
                }
            }
        });
    }

    /** Returns the bytes of the longest prefix, up to a usual subnet's, that an address shares with a monitor's. */
    private int nearnessToMonitors(String address) {
        byte[] own = InetAddress.ofLiteral(address).getAddress();
        int longest = 0;
        for (JsonNode monitor : quorum.at("/monmap/mons")) {
            byte[] other = ipOf(monitor).isEmpty()
                    ? new byte[0]
                    : InetAddress.ofLiteral(ipOf(monitor)).getAddress();
            int subnet = own.length != other.length ? 0 : own.length == 4 ? 3 : 8;
            int shared = 0;
            while (shared < subnet && own[shared] == other[shared]) {
                shared++;
            }
            longest = Math.max(longest, shared);
        }
        return longest;
    }

    private void compareWeights(List<Difference> found) {
        for (JsonNode osd : usage.path("nodes")) {
            double size = osd.path("kb").asDouble() / KIB_PER_TIB; // 0 if the OSD is out, or has not reported yet.
            double weight = osd.path("crush_weight").asDouble();
            if (size > 0 && Math.abs(weight - size) > WEIGHT_TOLERANCE * size + WEIGHT_PRECISION) {
                String name = osd.path("name").asText();
                found.add(new Difference(
                        false,
                        String.format(Locale.ROOT, "%s has the CRUSH weight %.4f, and %.4f TiB", name, weight, size),
                        String.format(
                                Locale.ROOT,
                                "unless that is intended, run 'ceph osd crush reweight %s %.4f'",
                                name,
                                size)));
            }
        }
    }

    /** Returns the IP address in an entry of the monitor map or the OSD map, or an empty string. */
    static String ipOf(JsonNode daemon) {
        String address = daemon.at("/public_addrs/addrvec/0/addr").asText();
        return address.substring(0, Math.max(0, address.lastIndexOf(':'))).replaceAll("[\\[\\]]", "");
    }

    /** Returns whether two texts are the same IP address. IPv6 has several spellings. */
    static boolean isSame(String address, String other) {
        try {
            return InetAddress.ofLiteral(address).equals(InetAddress.ofLiteral(other));
        } catch (IllegalArgumentException e) {
            return address.equals(other);
        }
    }
}
