package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.pg.stats.OsdStat;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The leader's evidence of OSDs that cannot be reached: the ports that OSDs report in their beacons, and for how long
 * the manager has had no report of each OSD. Times are the monotonic clock's nanoseconds.
 */
public final class UnreachableOsds {
    /** The time after which reported ports are forgotten. OSDs repeat their report every ten seconds. */
    private static final long EXPIRY_NANOS = Duration.ofSeconds(45).toNanos();

    /** The most silence that one tick adds, so that a pause of the monitor's own process is not blamed on the OSDs. */
    private static final Duration TICK_MAX = Duration.ofSeconds(15);

    private record Report(List<UnreachablePort> ports, long atNanos) {}

    private record Silence(int upFrom, long sequence, Duration length) {}

    private final TreeMap<Integer, Report> reports = new TreeMap<>();
    private final Map<Integer, Silence> silences = new HashMap<>();
    private long tickNanos;

    /** Forgets everything, because this monitor has become the leader. */
    public void begin(long nowNanos) {
        reports.clear();
        silences.clear();
        tickNanos = nowNanos;
    }

    /** Replaces an OSD's report. Ignores ports that concern only other OSDs. */
    public void reported(int osd, List<UnreachablePort> ports, long nowNanos) {
        List<UnreachablePort> own = ports.stream()
                .filter(port -> (port.from() == osd) != (port.to() == osd))
                .limit(UnreachablePort.REPORTED_MAX)
                .toList();
        if (own.isEmpty()) {
            reports.remove(osd);
        } else {
            reports.put(osd, new Report(own, nowNanos));
        }
    }

    /**
     * Drops old reports, and notes which OSDs have not reported to the manager since the last tick.
     *
     * @param stats the manager's last report of each OSD
     * @param hasManager whether a manager is active and answers; otherwise the silence is not the OSDs' fault
     */
    public void tick(OsdMap map, Map<Integer, OsdStat> stats, boolean hasManager, long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.atNanos > EXPIRY_NANOS);
        Duration passed = Duration.ofNanos(Math.min(nowNanos - tickNanos, TICK_MAX.toNanos()));
        tickNanos = nowNanos;
        silences.keySet().removeIf(osd -> !hasManager || !map.isUp(osd));
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (map.isUp(osd)) {
                int upFrom = map.osd(osd).info().upFrom();
                long sequence = stats.getOrDefault(osd, OsdStat.ZERO).sequence();
                Silence before = silences.get(osd);
                boolean isSilent = before != null && before.upFrom == upFrom && before.sequence == sequence;
                Duration length = before != null && isSilent ? before.length.plus(passed) : Duration.ZERO;
                silences.put(osd, new Silence(upFrom, sequence, length));
            }
        }
    }

    /** Returns the reported ports. A reporter may be down, but an OSD that is down is not expected to answer it. */
    public List<UnreachablePort> ports(OsdMap map) {
        return reports.entrySet().stream()
                .filter(e -> map.exists(e.getKey()))
                .flatMap(e -> e.getValue().ports.stream()
                        .filter(port -> map.isUp(port.from() == e.getKey() ? port.to() : port.from())))
                .toList();
    }

    /** Returns the OSDs that are up, but have sent the manager no report for longer than {@code limit}. */
    public List<Integer> silent(OsdMap map, Duration limit) {
        return silences.entrySet().stream()
                .filter(e -> map.isUp(e.getKey()) && e.getValue().length.compareTo(limit) > 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
