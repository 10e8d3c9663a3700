package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The times of the OSDs' last beacons, by which the monitors detect OSDs that have failed. Ceph: last_osd_report,
 * OSDMonitor::handle_osd_timeouts.
 */
public final class OsdBeaconTracker {
    private record LastBeacon(long atNanos, Duration interval) {}

    private final TreeMap<Integer, LastBeacon> heard = new TreeMap<>();
    private long listeningSinceNanos;

    /** The decision to mark an OSD down. */
    public record MarkDownDecision(int osd, Duration silent) {}

    /**
     * Forgets the times of all OSD beacons, and measures each OSD's silence from now on. OSDs are thus not marked down
     * for beacons that this monitor could not have received.
     */
    public void begin(long nowNanos) {
        heard.clear();
        listeningSinceNanos = nowNanos;
    }

    /**
     * Records a beacon.
     *
     * @param interval the OSD's interval between beacons
     */
    public void heard(int osd, long nowNanos, Duration interval) {
        heard.put(osd, new LastBeacon(nowNanos, interval));
    }

    /**
     * Returns the OSDs to mark down because their beacons have stopped. The last beacon must be older than the timeout,
     * and also older than twice the OSD's beacon interval, so that one lost beacon is tolerated.
     */
    public List<MarkDownDecision> silent(OsdMap map, WallAndMonotonicTime now, OsdFailureSettings settings) {
        List<MarkDownDecision> silent = new ArrayList<>();
        if (now.since(listeningSinceNanos).compareTo(settings.reportTimeout()) < 0) {
            return silent;
        }
        heard.keySet().removeIf(osd -> !map.exists(osd));
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (!map.isUp(osd)) {
                continue;
            }
            LastBeacon last = heard.computeIfAbsent(osd, o -> new LastBeacon(now.nanos(), Duration.ZERO));
            Duration quiet = now.since(last.atNanos);
            Duration twice = last.interval.multipliedBy(2);
            Duration most = twice.compareTo(settings.reportTimeout()) > 0 ? twice : settings.reportTimeout();
            if (quiet.compareTo(most) > 0 && OsdMarkPolicy.mayMarkDown(map, osd, silent.size(), settings)) {
                silent.add(new MarkDownDecision(osd, quiet));
            }
        }
        return silent;
    }
}
