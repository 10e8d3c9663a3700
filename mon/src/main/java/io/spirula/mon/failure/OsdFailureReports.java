package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.maps.lookup.OsdSubtrees;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The OSDs' reports about peers that do not answer. Decides whether they suffice to mark an OSD down. Ceph:
 * failure_info_t, OSDMonitor::check_failure.
 */
public final class OsdFailureReports {
    /**
     * The time since which each reporter has had no heartbeat reply, by reported OSD and then by reporter, in monotonic
     * nanoseconds.
     */
    private final TreeMap<Integer, TreeMap<Integer, Long>> reports = new TreeMap<>();

    /**
     * The decision to mark an OSD down.
     *
     * @param subtrees the number of CRUSH subtrees that contain its reporters
     */
    public record MarkDownDecision(int osd, int subtrees, Duration failedFor, Duration grace) {}

    /** Adds a report. If the reporter has reported the OSD before, its first report remains. */
    public void add(int target, int reporter, long failedSinceNanos) {
        reports.computeIfAbsent(target, t -> new TreeMap<>()).putIfAbsent(reporter, failedSinceNanos);
    }

    public void cancel(int target, int reporter) {
        Map<Integer, Long> reporters = reports.get(target);
        if (reporters != null && reporters.remove(reporter) != null && reporters.isEmpty()) {
            reports.remove(target);
        }
    }

    /** Removes all reports about an OSD. */
    public void forget(int target) {
        reports.remove(target);
    }

    public void forgetAll() {
        reports.clear();
    }

    public boolean isEmpty() {
        return reports.isEmpty();
    }

    /** Removes the failure reports about OSDs that are down in a new OSD map. */
    public void follow(OsdMap map) {
        reports.keySet().removeIf(map::isDown);
    }

    /**
     * Returns the OSDs to mark down now because of failure reports. Also drops old reports that never sufficed, because
     * a reporter may have been unable to withdraw its report.
     */
    public List<MarkDownDecision> judge(OsdMap map, WallAndMonotonicTime now, OsdFailureSettings settings) {
        List<MarkDownDecision> verdicts = new ArrayList<>();
        Duration stale = settings.heartbeatGrace().plus(settings.heartbeatStale());
        for (int target : List.copyOf(reports.keySet())) {
            boolean may = OsdMarkPolicy.mayMarkDown(map, target, verdicts.size(), settings);
            MarkDownDecision verdict = may ? judge(map, target, now, settings) : null;
            TreeMap<Integer, Long> reporters = reports.get(target);
            if (verdict != null) {
                verdicts.add(verdict);
            } else if (reporters != null && now.since(failedSince(reporters)).compareTo(stale) >= 0) {
                reports.remove(target);
            }
        }
        return verdicts;
    }

    /** Returns the decision to mark an OSD down, or null if the reports do not suffice. */
    public @Nullable MarkDownDecision judge(
            OsdMap map, int target, WallAndMonotonicTime now, OsdFailureSettings settings) {
        TreeMap<Integer, Long> reporters = reports.get(target);
        if (reporters == null || map.isDown(target)) {
            return null;
        }
        reporters.keySet().removeIf(reporter -> !map.exists(reporter));
        if (reporters.isEmpty()) {
            reports.remove(target);
            return null;
        }
        Duration failedFor = now.since(failedSince(reporters));
        Duration grace = grace(map, target, reporters, failedFor, now.wall(), settings);
        if (failedFor.compareTo(grace) < 0) {
            return null;
        }
        TreeSet<String> subtrees = new TreeSet<>();
        reporters
                .keySet()
                .forEach(reporter -> subtrees.add(OsdSubtrees.nameOf(map, reporter, settings.reporterSubtreeLevel())));
        return subtrees.size() >= settings.minDownReporters()
                ? new MarkDownDecision(target, subtrees.size(), failedFor, grace)
                : null;
    }

    /**
     * Returns the time since which all reporters have seen an OSD as failed: the latest of their failed-since times.
     * The grace period counts from then.
     */
    private static long failedSince(TreeMap<Integer, Long> reporters) {
        return reporters.values().stream().mapToLong(Long::longValue).max().orElseThrow();
    }

    /**
     * Returns the grace period before a reported OSD is marked down. It is longer if the OSD was laggy before. It is
     * also longer if the reporters were laggy, because their part of the network may be at fault.
     */
    private static Duration grace(
            OsdMap map,
            int target,
            TreeMap<Integer, Long> reporters,
            Duration failedFor,
            Instant now,
            OsdFailureSettings settings) {
        Duration grace = settings.heartbeatGrace();
        if (!settings.adjustHeartbeatGrace()) {
            return grace;
        }
        Duration own = LaggyHistory.extraGrace(map.osd(target).xinfo(), failedFor, settings.laggy());
        Duration peers = Duration.ZERO;
        for (int reporter : reporters.keySet()) {
            OsdXInfo xinfo = map.osd(reporter).xinfo();
            peers = peers.plus(
                    LaggyHistory.extraGrace(xinfo, Duration.between(xinfo.downStamp(), now), settings.laggy()));
        }
        return grace.plus(own).plus(peers.dividedBy(reporters.size()));
    }
}
