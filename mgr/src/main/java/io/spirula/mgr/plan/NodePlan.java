package io.spirula.mgr.plan;

import io.spirula.common.maps.pool.PgPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Makes the node the failure domain of servers that may share one, as pods do. The OSDs of all servers on a node go
 * into one CRUSH host, which has the name of the first of them. With too few nodes for the pools, each server is a
 * host.
 *
 * <p>The nodes' names stay out of the CRUSH map. So a server that takes its disks to another node moves no data, unless
 * it leaves or meets another server.
 */
public final class NodePlan {
    /** The records with the node of each server that knows it. */
    private static final String NODES = "node/";

    private NodePlan() {}

    /** Returns the command that tells the cluster on which node a server runs, unless the cluster knows. */
    public static Optional<ClusterCommand> register(ClusterState state, String host, String node) {
        return node.equals(state.records().get(NODES + host))
                ? Optional.empty()
                : Optional.of(ClusterCommand.putRecord(NODES + host, node));
    }

    public static ClusterCommand forget(String host) {
        return ClusterCommand.removeRecord(NODES + host);
    }

    /** Returns whether a server has told its node, and so may share a CRUSH host with others. */
    public static boolean knowsNodeOf(ClusterState state, String host) {
        return state.records().containsKey(NODES + host);
    }

    /** Returns the most shards that this plan can keep on different nodes, if any servers share one. */
    public static int widestLayout(ClusterState state) {
        List<String> nodes = state.records().entrySet().stream()
                .filter(record -> record.getKey().startsWith(NODES))
                .map(Map.Entry::getValue)
                .toList();
        int distinct = Set.copyOf(nodes).size();
        return distinct < nodes.size() ? distinct : Integer.MAX_VALUE;
    }

    /** Returns a name that the disks of one machine share, as far as this plan has brought them together. */
    static String machineOf(ClusterState state, KnownDisk disk) {
        String bucket = state.hostOf(disk.osd());
        return knowsNodeOf(state, bucket) ? bucket : disk.host();
    }

    /** Returns the commands that move OSDs to their hosts. An OSD that the operator has put elsewhere stays there. */
    public static List<ClusterCommand> next(ClusterState state) {
        List<KnownDisk> weighted = state.disks().stream()
                .filter(disk -> state.weightOf(disk.osd()) > 0)
                .toList();
        Function<KnownDisk, String> nodeOf =
                disk -> state.records().getOrDefault(NODES + disk.host(), "/" + disk.host());
        Map<String, List<KnownDisk>> nodes =
                weighted.stream().collect(Collectors.groupingBy(nodeOf, TreeMap::new, Collectors.toList()));
        int widest = Math.max(
                PoolPlan.layout(state).map(Layout::size).orElse(Integer.MAX_VALUE),
                state.map().pools().values().stream()
                        .mapToInt(PgPool::size)
                        .max()
                        .orElse(0));
        // A host without a working OSD would leave a copy without a place.
        List<List<Long>> working = nodes.values().stream()
                .map(disks -> disks.stream()
                        .filter(disk -> state.map().isIn(disk.osd()))
                        .map(disk -> state.weightOf(disk.osd()))
                        .toList())
                .filter(weights -> !weights.isEmpty())
                .toList();
        boolean mayMerge = working.size() >= widest
                && new HostWeights(working, 0).haveRoom(FailureDomain.HOST, widest, state.rawBytes());
        List<ClusterCommand> commands = new ArrayList<>();
        for (KnownDisk disk : weighted) {
            List<String> neighbors = Objects.requireNonNull(nodes.get(nodeOf.apply(disk))).stream()
                    .map(KnownDisk::host)
                    .sorted()
                    .toList();
            String present = state.hostOf(disk.osd());
            boolean isShared =
                    nodes.size() >= widest && (mayMerge || neighbors.contains(present) && !present.equals(disk.host()));
            String wanted = isShared ? neighbors.getFirst() : disk.host();
            if (!present.equals(wanted) && knowsNodeOf(state, present)) {
                commands.add(ClusterCommand.of(
                        "osd crush move",
                        "name",
                        "osd." + disk.osd(),
                        "args",
                        List.of("root=" + FailureDomain.ROOT, "host=" + wanted)));
            }
        }
        return commands;
    }
}
