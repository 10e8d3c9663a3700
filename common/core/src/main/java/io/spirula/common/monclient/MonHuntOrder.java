package io.spirula.common.monclient;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddrs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Determines the order in which a client tries the monitors: by ascending priority number, and at random among equal
 * ones, according to their weights. No monitor is tried twice before all others have been tried. Ceph:
 * MonClient::_add_conns.
 */
final class MonHuntOrder {
    private final RandomGenerator random;
    private final Set<EntityAddrs> tried = new HashSet<>();

    MonHuntOrder(RandomGenerator random) {
        this.random = random;
    }

    /** Forgets which monitors have been tried. */
    void startOver() {
        tried.clear();
    }

    /** Returns the monitors to try next, at most {@code most}. */
    List<MonInfo> next(List<MonInfo> monitors, int most) {
        List<MonInfo> shuffled = new ArrayList<>(monitors);
        Collections.shuffle(shuffled, java.util.Random.from(random));
        if (shuffled.stream().anyMatch(m -> m.weight() > 0)) {
            sortByWeight(shuffled);
        }
        if (tried.containsAll(shuffled.stream().map(MonInfo::addrs).toList())) {
            tried.clear();
        }
        shuffled.removeIf(m -> tried.contains(m.addrs()));
        int first = shuffled.stream().mapToInt(MonInfo::priority).min().orElse(0);
        List<MonInfo> chosen =
                shuffled.stream().filter(m -> m.priority() == first).limit(most).toList();
        chosen.forEach(m -> tried.add(m.addrs()));
        return chosen;
    }

    /**
     * Shuffles the monitors according to their weights. A monitor of weight 20 comes before one of weight 10 in two of
     * three cases. Monitors without a weight come last.
     */
    private void sortByWeight(List<MonInfo> monitors) {
        Map<MonInfo, Double> turns = new HashMap<>();
        for (MonInfo monitor : monitors) {
            double luck = -Math.log(1 - random.nextDouble());
            turns.put(monitor, monitor.weight() == 0 ? Double.POSITIVE_INFINITY : luck / monitor.weight());
        }
        monitors.sort(Comparator.comparing(turns::get));
    }
}
