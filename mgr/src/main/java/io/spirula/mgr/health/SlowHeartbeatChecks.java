package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_OSD_REPORTER_SUBTREE_LEVEL;
import static io.spirula.common.config.MonConf.MON_WARN_ON_SLOW_PING_RATIO;
import static io.spirula.common.config.MonConf.MON_WARN_ON_SLOW_PING_TIME;
import static io.spirula.common.config.OsdConf.OSD_HEARTBEAT_GRACE;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.crush.AbstractCrushMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** Checks for slow heartbeats between OSDs. */
public record SlowHeartbeatChecks(HealthCheckInput input, Consumer<HealthCheck> checks) {
    private static final int MOST_DETAILS = 10;

    /**
     * A slow connection between two OSDs.
     *
     * @param improving whether recent round trips were faster than earlier ones
     */
    private record SlowPing(int micros, int from, int to, boolean improving) {}

    private static final Comparator<SlowPing> SLOWEST_FIRST = Comparator.comparingInt(SlowPing::micros)
            .thenComparingInt(SlowPing::from)
            .thenComparingInt(SlowPing::to)
            .reversed();

    public static void check(HealthCheckInput input, Consumer<HealthCheck> checks) {
        SlowHeartbeatChecks health = new SlowHeartbeatChecks(input, checks);
        double limitMicros = health.limitMicros();
        if (limitMicros > 0) {
            health.check(limitMicros, "back", OsdStat.PingTimes::back);
            health.check(limitMicros, "front", OsdStat.PingTimes::front);
        }
    }

    private Duration grace() {
        return input.config().get(OSD_HEARTBEAT_GRACE);
    }

    private double limitMicros() {
        double millis = input.config().get(MON_WARN_ON_SLOW_PING_TIME);
        return millis != 0
                ? millis * 1000
                : grace().toSeconds() * 1e6 * input.config().get(MON_WARN_ON_SLOW_PING_RATIO);
    }

    private void check(double limitMicros, String network, Function<OsdStat.PingTimes, OsdStat.NetworkPingTimes> side) {
        List<SlowPing> slow = new ArrayList<>();
        long oldest = input.now().getEpochSecond() - grace().toSeconds() * 60;
        input.pgs()
                .osds()
                .forEach((from, stat) -> stat.pingTimes().forEach((to, times) -> {
                    List<Integer> averages = side.apply(times).average();
                    int micros = Collections.max(averages);
                    if (times.lastUpdate() >= oldest && micros > limitMicros) {
                        boolean improving = averages.get(0) < averages.get(1) && averages.get(1) < averages.get(2);
                        slow.add(new SlowPing(micros, from, to, improving));
                    }
                }));
        if (slow.isEmpty()) {
            return;
        }
        slow.sort(SLOWEST_FIRST);
        List<String> details = new ArrayList<>();
        for (SlowPing s : slow.subList(0, Math.min(slow.size(), MOST_DETAILS))) {
            details.add("Slow OSD heartbeats on " + network + " from " + where(s.from) + " to "
                    + where(s.to) + " " + millis(s.micros) + " msec"
                    + (s.improving ? " possibly improving" : ""));
        }
        if (slow.size() > MOST_DETAILS) {
            details.add("Truncated long network list.  Use ceph daemon mgr.# dump_osd_network for more information");
        }
        String summary = "Slow OSD heartbeats on " + network + " (longest " + millis(slow.getFirst().micros) + "ms)";
        String code = "OSD_SLOW_PING_TIME_" + network.toUpperCase(Locale.ROOT);
        checks.accept(new HealthCheck(code, HealthCheck.WARN, summary, slow.size(), details));
    }

    private static String millis(int micros) {
        return NumberFormats.fixed(micros / 1000.0, 3);
    }

    /**
     * Formats an OSD's name and CRUSH location for a health message, omitting the root and the bucket of type
     * mon_osd_reporter_subtree_level.
     */
    private String where(int osd) {
        String level = input.config().get(MON_OSD_REPORTER_SUBTREE_LEVEL);
        TreeSet<String> above = new TreeSet<>();
        for (AbstractCrushMap.AncestorBucket at : input.map().crushMap().fullLocation(osd)) {
            if (!at.type().equals("root") && !at.type().equals(level)) {
                above.add(at.name());
            }
        }
        return "osd." + osd + " [" + String.join(",", above) + "]"
                + (input.map().isDown(osd) ? " (down)" : "");
    }
}
