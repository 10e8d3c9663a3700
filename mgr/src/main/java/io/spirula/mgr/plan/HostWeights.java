package io.spirula.mgr.plan;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The OSDs that can take data, by their CRUSH weights, which are their sizes.
 *
 * @param hosts the weights of the working OSDs of each host that has any
 * @param total the weight of all OSDs, including those that CRUSH draws and then rejects
 */
record HostWeights(List<List<Long>> hosts, long total) {
    /** A weight of 0x10000 is one TiB. */
    static final long BYTES_PER_WEIGHT = 1L << 24;

    /** The part of a host that a new rule may fill, which is below the default nearfull ratio. */
    private static final double FULLEST = 0.8;

    /** With this multiple of the expected number of draws, about one PG in a million lacks a place. */
    private static final int DRAWS_FACTOR = 14;

    /** A rule that cannot be met, as with a disk out, costs that many draws for each mapping. */
    private static final int MOST_TRIES = 5000;

    /** Returns the weights of the disks for bulk data. */
    static HostWeights of(ClusterState state) {
        boolean isNew = PoolPlan.layout(state).isEmpty() && state.map().poolId(S3Pools.DATA) < 0;
        return of(state, isNew && MediaPlan.suitsSeparation(state) ? Medium.HARD_DISKS : Medium.ofData(state));
    }

    static HostWeights of(ClusterState state, Medium medium) {
        OsdMap map = state.map();
        Integer root = map.crushMap().itemId(FailureDomain.ROOT);
        Map<String, List<Long>> hosts = new TreeMap<>();
        long total = 0;
        for (int osd : root == null ? List.<Integer>of() : map.crushMap().leaves(root)) {
            long weight = medium.includes(map.crushMap(), osd) ? state.weightOf(osd) : 0;
            String host = state.hostOf(osd);
            total += weight;
            if (map.isUp(osd) && map.isIn(osd) && weight > 0 && !host.isEmpty()) {
                hosts.computeIfAbsent(host, _ -> new ArrayList<>()).add(weight);
            }
        }
        return new HostWeights(List.copyOf(hosts.values()), total);
    }

    /** Returns the number of OSDs on each host. */
    List<Long> counts() {
        return hosts.stream().map(osds -> (long) osds.size()).toList();
    }

    private List<Long> sums() {
        return hosts.stream().map(HostWeights::sum).toList();
    }

    private static long sum(List<Long> weights) {
        return weights.stream().mapToLong(weight -> weight).sum();
    }

    int disks() {
        return hosts.stream().mapToInt(List::size).sum();
    }

    /**
     * Returns whether all OSDs with a weight work. Otherwise the shape of the cluster may only seem to have changed.
     */
    boolean isComplete() {
        return sum(sums()) == total;
    }

    /** Returns the raw bytes that a perfectly balanced pool can fill. No disk gets two of its copies or shards. */
    long capacity(FailureDomain domain, int size) {
        // The weight of one position in all PGs. If the hosts have room for some, they have room for less.
        double low = 0;
        double high = sum(sums()) + 1.0;
        for (int step = 0; step < 64; step++) {
            double position = (low + high) / 2;
            double room = 0;
            for (List<Long> osds : hosts) {
                room += Math.min(
                        domain.perHost(),
                        osds.stream()
                                .mapToDouble(weight -> Math.min(1, weight / position))
                                .sum());
            }
            if (room >= size - 1e-9) {
                low = position;
            } else {
                high = position;
            }
        }
        return (long) (low * size * BYTES_PER_WEIGHT);
    }

    /** Returns whether the hosts have room for this many raw bytes, if a pool of that size had all of them. */
    boolean haveRoom(FailureDomain domain, int size, long bytes) {
        long mostOnOne = Math.ceilDiv(bytes, size) * Math.min(size, domain.perHost());
        return sums().stream()
                        .mapToLong(weight -> Math.min(mostOnOne, (long) (FULLEST * BYTES_PER_WEIGHT * weight)))
                        .sum()
                >= bytes;
    }

    /**
     * Returns the number of tries with which CRUSH finds every copy or shard of a pool a place. It draws by weight, so
     * Ceph's usual number often misses a small disk or host that the pool cannot do without.
     */
    int tries(FailureDomain domain, int size) {
        if (domain.equals(FailureDomain.OSD)) {
            return tries(hosts.stream().flatMap(List::stream).toList(), total, size);
        }
        return hosts.stream()
                .mapToInt(osds -> domain.perHost() == 1 ? 0 : tries(osds, sum(osds), domain.perHost()))
                .reduce(tries(sums(), total, Math.ceilDiv(size, domain.perHost())), Math::max);
    }

    private static int tries(List<Long> weights, long total, int places) {
        long forLastPlace = sum(weights.stream()
                .sorted(Comparator.reverseOrder())
                .skip(places - 1)
                .toList());
        return forLastPlace == 0 ? 0 : (int) Math.min(MOST_TRIES, DRAWS_FACTOR * total / forLastPlace);
    }
}
