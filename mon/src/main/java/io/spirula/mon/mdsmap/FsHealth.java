package io.spirula.mon.mdsmap;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.mon.MdsHealthMetric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The health checks of file systems and their daemons. Ceph: FSMap::get_health_checks, MMDSBeacon.h. */
public final class FsHealth {
    /**
     * The health check code and summary for each MDS health metric, in the order of the metric types, which start at 1.
     */
    private static final List<String> METRIC_CHECKS = List.of(
            "MDS_TRIM MDSs behind on trimming",
            "MDS_CLIENT_RECALL clients failing to respond to cache pressure",
            "MDS_CLIENT_LATE_RELEASE clients failing to respond to capability release",
            "MDS_CLIENT_RECALL_MANY MDSs have many clients failing to respond to cache pressure",
            "MDS_CLIENT_LATE_RELEASE_MANY MDSs have many clients failing to respond to capability release",
            "MDS_CLIENT_OLDEST_TID clients failing to advance oldest client/flush tid",
            "MDS_CLIENT_OLDEST_TID_MANY MDSs have clients failing to advance oldest client/flush tid",
            "MDS_DAMAGE MDSs report damaged metadata",
            "MDS_READ_ONLY MDSs are read only",
            "MDS_SLOW_REQUEST MDSs report slow requests",
            "MDS_CACHE_OVERSIZED MDSs report oversized cache",
            "MDS_SLOW_METADATA_IO MDSs report slow metadata IOs",
            "MDS_CLIENTS_LAGGY client(s) laggy due to laggy OSDs");

    /** A raised health check, with the singular and plural forms of its summary. */
    private record RaisedCheck(String severity, String one, String several, List<String> details) {}

    private final Map<String, RaisedCheck> raised = new TreeMap<>();

    private FsHealth() {}

    public static void check(FsMap map, MdsBeaconHandler beacons, Consumer<HealthCheck> checks) {
        FsHealth health = new FsHealth();
        map.daemons().forEach((gid, daemon) -> beacons.health(gid).forEach(m -> health.addMetric(daemon, m)));
        int missing = 0;
        for (int id : map.fileSystems().keySet()) {
            health.fileSystem(map, id);
            MdsMap fs = map.fileSystem(id);
            missing = Math.max(
                    missing,
                    fs.standbyCountWanted()
                            - fs.count(MdsState.STANDBY_REPLAY)
                            - map.standbys().size());
        }
        health.raised.forEach((code, r) -> {
            int count = r.details.size();
            checks.accept(
                    new HealthCheck(code, r.severity, count + " " + (count > 1 ? r.several : r.one), count, r.details));
        });
        if (missing > 0) {
            checks.accept(new HealthCheck(
                    "MDS_INSUFFICIENT_STANDBY",
                    HealthCheck.WARN,
                    "insufficient standby MDS daemons available",
                    1,
                    List.of("have " + map.standbys().size() + "; want " + missing + " more")));
        }
    }

    private void raise(String code, String severity, String one, String several, String detail) {
        raised.computeIfAbsent(code, c -> new RaisedCheck(severity, one, several, new ArrayList<>()))
                .details
                .add(detail);
    }

    private void addMetric(MdsInfo daemon, MdsHealthMetric m) {
        if (m.kind() < 1 || m.kind() > METRIC_CHECKS.size()) {
            return;
        }
        String[] check = METRIC_CHECKS.get(m.kind() - 1).split(" ", 2);
        String facts = m.metadata().entrySet().stream()
                .map(e -> e.getKey() + ": " + e.getValue())
                .collect(Collectors.joining(", "));
        raise(
                check[0],
                m.severity().toString(),
                check[1],
                check[1],
                "mds." + daemon.name() + "(mds." + daemon.rank() + "): " + m.message()
                        + (facts.isEmpty() ? "" : " " + facts));
    }

    private void fileSystem(FsMap map, int id) {
        MdsMap fs = map.fileSystem(id);
        String name = "fs " + fs.name();
        for (int rank : fs.damaged()) {
            raise(
                    "MDS_DAMAGE",
                    HealthCheck.ERR,
                    "mds daemon damaged",
                    "mds daemons damaged",
                    name + " mds." + rank + " is damaged");
        }
        if (fs.isDegraded()) {
            state("FS_DEGRADED", HealthCheck.WARN, "degraded", name + " is degraded");
        }
        if (fs.in().size() < fs.maxMds()) {
            state(
                    "MDS_UP_LESS_THAN_MAX",
                    HealthCheck.WARN,
                    "online with fewer MDS than max_mds",
                    name + " has " + fs.in().size() + " MDS online, but wants " + fs.maxMds());
        }
        if (fs.up().isEmpty() && fs.maxMds() > 0) {
            state("MDS_ALL_DOWN", HealthCheck.ERR, "offline", name + " is offline because no MDS is active for it.");
        }
        if (fs.inlineData()) {
            String with = " with deprecated feature inline_data";
            raise(
                    "FS_INLINE_DATA_DEPRECATED",
                    HealthCheck.WARN,
                    "filesystem" + with,
                    "filesystems" + with,
                    name + " has deprecated feature inline_data enabled.");
        }
        long stuck = fs.failed().stream()
                .filter(rank -> MdsRoleTransitions.replacement(map, id, rank) == null)
                .count();
        // Without a standby, a silent daemon keeps its rank. Ceph then raises no check, although the clients wait.
        List<String> silent = fs.daemons().values().stream()
                .filter(daemon -> daemon.holdsRank() && daemon.isLaggy())
                .map(daemon -> "mds." + daemon.name() + " has stopped reporting")
                .toList();
        stuck += silent.size();
        if (stuck > 0) {
            raise(
                    "FS_WITH_FAILED_MDS",
                    HealthCheck.WARN,
                    "filesystem has a failed mds daemon",
                    "filesystems have a failed mds daemon",
                    name + " has " + stuck + " failed mds" + (stuck > 1 ? "s" : "")
                            + (silent.isEmpty() ? "" : ": " + String.join(", ", silent)));
        }
    }

    private void state(String code, String severity, String state, String detail) {
        raise(code, severity, "filesystem is " + state, "filesystems are " + state, detail);
    }
}
