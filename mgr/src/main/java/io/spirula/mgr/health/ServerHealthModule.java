package io.spirula.mgr.health;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerModule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Raises the health checks for servers that have {@code --peers}, such as the pods of the Helm chart. */
public record ServerHealthModule(ClusterView cluster) implements ManagerModule {
    @Override
    public void check(Consumer<HealthCheck> checks) {
        check(cluster.osdMap(), cluster.state().metadata()::ofOsd, checks);
    }

    static void check(OsdMap map, IntFunction<Map<String, String>> metadata, Consumer<HealthCheck> checks) {
        SortedMap<String, List<Integer>> osdsByServer = new TreeMap<>();
        SortedMap<String, SortedMap<String, Integer>> bucketsByNode = new TreeMap<>();
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            Map<String, String> own = map.exists(osd) ? metadata.apply(osd) : Map.of();
            if (!own.containsKey(DeploymentMetadata.HAS_PEERS)) {
                continue;
            }
            String server = CommandInvocation.shown(own.getOrDefault("hostname", ""));
            osdsByServer.computeIfAbsent(server, _ -> new ArrayList<>()).add(osd);
            String node = own.get(DeploymentMetadata.NODE);
            var bucket = map.crushMap().parent(osd);
            if (node != null
                    && bucket != null
                    && map.isIn(osd)
                    && !Integer.valueOf(0).equals(map.crushMap().itemWeight(osd))) {
                bucketsByNode.computeIfAbsent(node, _ -> new TreeMap<>()).put(server, bucket.id());
            }
        }
        checkAbsent(map, osdsByServer, checks);
        checkNodes(bucketsByNode, checks);
    }

    private static void checkAbsent(OsdMap map, Map<String, List<Integer>> osdsByServer, Consumer<HealthCheck> checks) {
        List<String> absent = new ArrayList<>();
        List<String> details = new ArrayList<>();
        osdsByServer.forEach((server, osds) -> {
            if (osds.stream().noneMatch(map::isUp)) {
                absent.add(server);
                details.add("server " + server + " has "
                        + osds.stream().map(osd -> "osd." + osd).collect(Collectors.joining(", "))
                        + ": start it again with its disks, or if they are lost, run 'spirula remove-host " + server
                        + "'");
            }
        });
        if (!absent.isEmpty()) {
            String summary = absent.size() + " server(s) must return: "
                    + absent.stream().limit(5).collect(Collectors.joining(", ", "", absent.size() > 5 ? ", ..." : ""));
            checks.accept(new HealthCheck("SERVER_DOWN", HealthCheck.WARN, summary, absent.size(), details));
        }
    }

    private static void checkNodes(
            Map<String, SortedMap<String, Integer>> bucketsByNode, Consumer<HealthCheck> checks) {
        List<String> details = new ArrayList<>();
        bucketsByNode.forEach((node, buckets) -> {
            if (buckets.values().stream().distinct().count() > 1) {
                details.add("node " + CommandInvocation.shown(node) + " has the servers "
                        + String.join(", ", buckets.keySet()) + ", and so may have several copies of an object");
            }
        });
        if (!details.isEmpty()) {
            String summary = "the failure domain is the pod and not the node, because there are too few nodes";
            checks.accept(new HealthCheck("NODE_REDUNDANCY", HealthCheck.WARN, summary, details.size(), details));
        }
    }
}
