package io.spirula.common.clusterstats;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits what one OSD reports, so that a single manager keeps up with a large cluster. Every new OSD map makes all OSDs
 * report. A report always has the PGs whose state, mapping or complete copies have changed, on which {@code osd
 * ok-to-stop} relies, and the others if a full report is due.
 */
public final class StatsReportFilter {
    /** The number of heartbeat peers whose ping times are reported. An OSD of a large cluster has hundreds of peers. */
    public static final int PING_PEERS_MAX = 10;

    private static final int OSDS_PER_STEP = 100;
    private static final Duration INTERVAL_STEP = Duration.ofMillis(200);

    private record Reported(long state, PgStats.UpActingMapping mapping, List<PgShard> complete) {}

    private @Nullable Map<PgId, Reported> reported;
    private long fullNanos;

    /** Returns the shortest time between an OSD's full reports, with which the manager gets about 500 a second. */
    public static Duration fullInterval(OsdMap map) {
        return INTERVAL_STEP.multipliedBy(map.numUpOsds() / OSDS_PER_STEP);
    }

    /** Makes the next report a full one. */
    public void reset() {
        reported = null;
    }

    /** Returns those of an OSD's PGs that it must report now, or null if no report is needed. */
    public @Nullable Map<PgId, PgStats> select(Map<PgId, PgStats> all, OsdMap map, long nowNanos) {
        if (fullInterval(map).isZero()) {
            reset();
            return all;
        }
        Map<PgId, Reported> before = reported;
        Map<PgId, Reported> now = new HashMap<>();
        all.forEach((pg, stats) -> now.put(pg, new Reported(stats.state(), stats.mapping(), stats.availNoMissing())));
        reported = now;
        if (before == null || nowNanos - fullNanos >= fullInterval(map).toNanos()) {
            fullNanos = nowNanos;
            return all;
        }
        Map<PgId, PgStats> changed = new TreeMap<>(all);
        changed.keySet().removeIf(pg -> Objects.equals(before.get(pg), now.get(pg)));
        return changed.isEmpty() ? null : changed;
    }

    /** Returns the ping times of the slowest peers, which are those that the health checks name. */
    public static Map<Integer, OsdStat.PingTimes> slowest(Map<Integer, OsdStat.PingTimes> byPeer) {
        Comparator<OsdStat.PingTimes> byAverage = Comparator.comparingInt(times -> Math.max(
                Collections.max(times.back().average()),
                Collections.max(times.front().average())));
        return byPeer.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(byAverage.reversed()))
                .limit(PING_PEERS_MAX)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
