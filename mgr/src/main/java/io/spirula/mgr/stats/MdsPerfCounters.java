package io.spirula.mgr.stats;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mgr.PerfCounterType;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The performance counters that metadata servers report to the manager. Ceph: DaemonPerfCounters. */
public final class MdsPerfCounters {
    private static final int DECLARED_MAX = 4096;

    /** The type flag of average counters, which are encoded as a sum and two counts. Ceph: PERFCOUNTER_LONGRUNAVG. */
    private static final int AVERAGE = 4;

    /** The values of one report by the counters' paths, such as {@code mds_mem.ino}. */
    private record Report(Map<String, Long> values, long nanos) {
        static final Report NONE = new Report(Map.of(), 0);
    }

    private static final class PerDaemonCounters {
        private final NavigableMap<String, PerfCounterType> declared = new TreeMap<>();
        private Report latest = Report.NONE;
        private Report before = Report.NONE;
    }

    private final Map<Long, PerDaemonCounters> daemons = new TreeMap<>();

    /**
     * Stores the performance counters from the report of the MDS with global id {@code gid}. Fails with MalformedInput
     * if the values do not match the declared counters.
     */
    public void apply(long gid, MgrReport m, long nowNanos) {
        PerDaemonCounters daemon = daemons.computeIfAbsent(gid, g -> new PerDaemonCounters());
        m.declareTypes().forEach(type -> daemon.declared.put(type.path(), type));
        m.undeclareTypes().forEach(daemon.declared::remove);
        if (daemon.declared.size() > DECLARED_MAX) {
            daemons.remove(gid);
        } else if (!m.packed().isEmpty()) {
            Map<String, Long> values = new HashMap<>();
            daemon.before = daemon.latest;
            daemon.latest = new Decoder(m.packed()).struct(1, (in, version) -> {
                daemon.declared.forEach((path, type) -> {
                    values.put(path, in.u64());
                    in.skip((type.kind() & AVERAGE) == 0 ? 0 : 16);
                });
                return new Report(values, nowNanos);
            });
        }
    }

    public void forget(long gid) {
        daemons.remove(gid);
    }

    public void clear() {
        daemons.clear();
    }

    /** Returns the latest performance counter values of an MDS, by counter path. */
    public Map<String, Long> values(long gid) {
        PerDaemonCounters daemon = daemons.get(gid);
        return daemon == null ? Map.of() : daemon.latest.values;
    }

    /** Returns the last reported value of an MDS's performance counter, or 0 if it is unknown. */
    public long value(long gid, String path) {
        return values(gid).getOrDefault(path, 0L);
    }

    /** Returns the increase of a counter per second between the last two reports, or 0 if it is unknown. */
    public long rate(long gid, String path) {
        PerDaemonCounters daemon = daemons.get(gid);
        Long before = daemon == null ? null : daemon.before.values.get(path);
        return daemon == null || before == null
                ? 0
                : Math.round(Math.max(0, value(gid, path) - before)
                        * 1e9
                        / Math.max(1e9, (double) (daemon.latest.nanos - daemon.before.nanos)));
    }
}
