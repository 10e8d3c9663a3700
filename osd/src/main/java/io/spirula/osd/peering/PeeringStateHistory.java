package io.spirula.osd.peering;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records when a PG entered its current peering state and the enclosing states, and its latest transitions. Ceph:
 * NamedState's enter_time, PGStateHistory.
 */
final class PeeringStateHistory {
    private static final int REMEMBERED_TRANSITIONS = 64;

    private final ArrayDeque<PgPeering.PastStateTransition> transitions = new ArrayDeque<>();
    /** The entry time of each current state by name, from the outermost state to the innermost. */
    private final LinkedHashMap<String, Instant> entered = new LinkedHashMap<>();

    void changed(int epoch, PeeringState from, PeeringState to, Instant now) {
        if (from.cephName().equals(to.cephName())) {
            return;
        }
        String path = to.cephName().intern(); // All PGs of an OSD remember the same few names.
        transitions.addLast(new PgPeering.PastStateTransition(epoch, path, now));
        if (transitions.size() > REMEMBERED_TRANSITIONS) {
            transitions.removeFirst();
        }
        Map<String, Instant> before = new LinkedHashMap<>(entered);
        entered.clear();
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            String around = path.substring(0, slash);
            entered.put(around, before.getOrDefault(around, now));
        }
        entered.put(path, now);
    }

    /**
     * Returns the time at which the PG entered the named peering state, or {@link Instant#EPOCH} if it is not in that
     * state.
     */
    Instant of(String name) {
        return entered.getOrDefault(name, Instant.EPOCH);
    }

    List<PgPeering.PastStateTransition> transitions() {
        return List.copyOf(transitions);
    }
}
