package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/**
 * The invariants of monitors, checked after every event: no two monitors commit different values for one version; no
 * monitor's last committed version decreases, unless its store is being replaced; and no election epoch has two
 * leaders. The clients check that no read returns a state from before an acknowledged write.
 */
public final class MonitorInvariants {
    private static final String PAXOS = "paxos";

    private final List<SimMonitor> monitors;
    private final Map<Long, Bytes> values = new HashMap<>();
    private final Map<Integer, String> leaders = new HashMap<>();
    private final long[] seen;

    /** A store with the number of its transactions, which together determine its content. */
    private record StoreState(MemoryKeyValueStore store, long transactions) {}

    /** The state of each monitor's store when its values were last checked. */
    private final StoreState[] checked;

    public MonitorInvariants(List<SimMonitor> monitors) {
        this.monitors = monitors;
        seen = new long[monitors.size()];
        checked = new StoreState[monitors.size()];
    }

    int leaders() {
        return leaders.size();
    }

    /** Resets the last committed Paxos version recorded for a monitor, because its disk was replaced. */
    void forget(SimMonitor monitor) {
        seen[monitors.indexOf(monitor)] = 0;
    }

    public void check() {
        for (int i = 0; i < seen.length; i++) {
            SimMonitor monitor = monitors.get(i);
            StoreState state = new StoreState(monitor.stored(), monitor.stored().transactions());
            if (!state.equals(checked[i])) {
                checkValues(i, monitor);
                checked[i] = state;
            }
            if (monitor.host().isUp()) {
                checkLeader(monitor);
            }
        }
    }

    private void checkLeader(SimMonitor monitor) {
        OptionalInt epoch = monitor.leaderEpoch();
        if (epoch.isPresent()) {
            String other = leaders.putIfAbsent(epoch.getAsInt(), monitor.name());
            if (other != null && !other.equals(monitor.name())) {
                throw new SimulationFailure(
                        "mon." + other + " and mon." + monitor.name() + " both lead in epoch " + epoch.getAsInt());
            }
        }
    }

    private void checkValues(int index, SimMonitor monitor) {
        if (monitor.store().get("mon_sync", "in_sync") != null) {
            seen[index] = 0;
            return;
        }
        long last = monitor.store().number(PAXOS, "last_committed");
        if (last == seen[index]) {
            return;
        }
        if (last < seen[index]) {
            throw new SimulationFailure(
                    "mon." + monitor.name() + " had committed " + seen[index] + ", but now has " + last);
        }
        long first = monitor.store().number(PAXOS, "first_committed");
        for (long v = Math.max(first, seen[index] + 1); v <= last; v++) {
            Bytes value = monitor.store().get(PAXOS, Long.toString(v));
            if (value == null) {
                throw new SimulationFailure("mon." + monitor.name() + " lacks the value of version " + v);
            }
            Bytes others = values.putIfAbsent(v, value);
            if (others != null && !others.equals(value)) {
                throw new SimulationFailure("mon." + monitor.name() + " has another value for version " + v);
            }
        }
        seen[index] = last;
    }

    /** Returns whether every monitor has committed the highest Paxos version seen in this run. */
    boolean allHaveTheSame() {
        return monitors.stream().allMatch(monitor -> monitor.store().number(PAXOS, "last_committed") == values.size());
    }

    /** Fails the run unless every monitor's store contains an acknowledged config-key, with the key as its value. */
    void requireKey(String prefix, String key) {
        for (SimMonitor monitor : monitors) {
            if (!Objects.equals(Bytes.of(key), monitor.store().get("mon_config_key", key))) {
                throw new SimulationFailure("mon." + monitor.name() + " lost " + prefix + " " + key);
            }
        }
    }
}
