package io.spirula.common.metrics;

import io.spirula.common.format.Formatter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** All performance counters of one daemon. Ceph: PerfCountersCollection. */
public final class PerfRegistry {
    private final TreeMap<String, PerfCounters> groups = new TreeMap<>();

    public void add(PerfCounters counters) {
        groups.put(counters.name(), counters);
    }

    /** Writes the output of {@code perf dump}: all counter sets, one set, or one counter. An empty name matches all. */
    public void dump(String group, String counter, Formatter out) {
        out.openObject("perfcounter_collection");
        groups.forEach((name, counters) -> {
            if (group.isEmpty() || group.equals(name)) {
                out.object(name, () -> counters.dump(counter, out));
            }
        });
        out.close();
    }

    /**
     * Returns a snapshot of the counters with at least the given priority. Must be called on the reactor; any thread
     * may use the result.
     */
    public List<PerfCounterSample> read(int priority) {
        List<PerfCounterSample> all = new ArrayList<>();
        groups.values().forEach(counters -> counters.read(priority, all));
        return all;
    }

    /** Writes an object with the types and descriptions of all counters. */
    public void schema(Formatter out) {
        out.openObject("perfcounter_collection");
        groups.forEach((name, counters) -> out.object(name, () -> counters.schema(out)));
        out.close();
    }

    /** Resets the named counter set, or every set for the name {@code all}. Returns false if there is no such set. */
    public boolean reset(String name) {
        PerfCounters one = groups.get(name);
        if (name.equals("all")) {
            groups.values().forEach(PerfCounters::reset);
        } else if (one != null) {
            one.reset();
        }
        return one != null || name.equals("all");
    }
}
