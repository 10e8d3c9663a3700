package io.spirula.simulator;

import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.monmap.MonmapService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Gives simulated monitors other addresses, as a container platform does. There are few spare addresses, so monitors
 * often get one that another has left. The DNS follows late, and forgets some names meanwhile. Two monitors never have
 * one address at the same time.
 */
final class MonitorMoves {
    private static final int SPARE_ADDRESSES = 3;
    private static final int DNS_DELAY_MILLIS_MAX = 10_000;

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<EntityAddrs> free = new ArrayList<>();
    private final Map<SimMonitor, EntityAddrs> actual = new LinkedHashMap<>();
    private final Map<SimMonitor, EntityAddrs> dns = new LinkedHashMap<>();

    /** Restarts all monitors of a cluster, so that they follow their names. */
    MonitorMoves(SimCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        IntStream.rangeClosed(1, SPARE_ADDRESSES)
                .forEach(i -> free.add(EntityAddrs.of(EntityAddr.msgr2("10.0.1." + i, 3300, 0))));
        for (int rank = 0; rank < cluster.monitors().size(); rank++) {
            SimMonitor monitor = cluster.monitors().get(rank);
            monitor.crash();
            place(monitor, cluster.blueprint().monitors().get(rank));
            monitor.restart();
        }
        dns.putAll(actual);
    }

    /** Returns the addresses that the monitors have now. */
    List<EntityAddrs> addresses() {
        return List.copyOf(actual.values());
    }

    /** Deals new addresses to monitors that are down. One time in three, they only exchange those that they had. */
    void move(List<SimMonitor> movers) {
        List<EntityAddrs> pool =
                new ArrayList<>(movers.stream().map(actual::get).toList());
        if (movers.size() > 1 && random.nextInt(3) == 0) {
            Collections.rotate(pool, 1);
        } else {
            pool.addAll(free);
            free.clear();
            Collections.shuffle(pool, Random.from(random));
        }
        for (SimMonitor mover : movers) {
            place(mover, pool.removeFirst());
            if (random.nextBoolean()) {
                dns.remove(mover);
            }
            cluster.later(
                    Duration.ofMillis(random.nextInt(DNS_DELAY_MILLIS_MAX)), () -> dns.put(mover, actual.get(mover)));
        }
        free.addAll(pool);
    }

    private void place(SimMonitor monitor, EntityAddrs addrs) {
        actual.put(monitor, addrs);
        monitor.follow(new FollowedAddresses(addrs, () -> List.copyOf(dns.values())));
    }

    /** Returns whether the committed monitor map in every store has every monitor at its address. */
    boolean areCommitted() {
        return cluster.monitors().stream().allMatch(holder -> {
            MonMap committed = MonmapService.load(holder.store());
            return committed != null
                    && actual.entrySet().stream()
                            .allMatch(at -> at.getValue()
                                    .equals(committed.addrs(at.getKey().name())));
        });
    }
}
