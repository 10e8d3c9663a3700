package io.spirula.osd.peering;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The times at which a group entered its state and the states that contain it, and its latest transitions. Ceph:
 * NamedState's enter_time, PGStateHistory.
 */
final class PeeringTimes {
    private static final int REMEMBERED_TRANSITIONS = 64;

    private final ArrayDeque<PgPeering.Transition> transitions = new ArrayDeque<>();
    /** The times by state, from the outermost to the innermost. */
    private final LinkedHashMap<String, Instant> entered = new LinkedHashMap<>();

    void changed(int epoch, PeeringState from, PeeringState to, Instant now) {
        if (from.cephName().equals(to.cephName())) {
            return;
        }
        transitions.addLast(new PgPeering.Transition(epoch, from.cephName(), to.cephName(), now));
        if (transitions.size() > REMEMBERED_TRANSITIONS) {
            transitions.removeFirst();
        }
        Map<String, Instant> before = new LinkedHashMap<>(entered);
        entered.clear();
        String path = to.cephName();
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            String around = path.substring(0, slash);
            entered.put(around, before.getOrDefault(around, now));
        }
        entered.put(path, now);
    }

    /** Returns the time at which a state was entered, or the epoch's beginning if the group is not in it. */
    Instant of(String name) {
        return entered.getOrDefault(name, Instant.EPOCH);
    }

    List<PgPeering.Transition> transitions() {
        return List.copyOf(transitions);
    }
}
