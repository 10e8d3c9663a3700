package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_OSD_SNAP_TRIM_QUEUE_WARN_ON;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.PgId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks for placement groups whose snap trim queue is too long. Source: PGMap::get_health_checks. */
final class SnapTrimHealth {
    private SnapTrimHealth() {}

    static void check(HealthCheckInput input, Consumer<HealthCheck> checks) {
        long threshold = input.config().get(MON_OSD_SNAP_TRIM_QUEUE_WARN_ON);
        if (threshold <= 0) {
            return;
        }
        List<String> details = new ArrayList<>();
        int count = 0;
        int longest = 0;
        @Nullable PgId slowest = null;
        for (var e : input.pgs().pgStats().entrySet()) {
            int queued = e.getValue().snapTrimQueueLength();
            if (queued < threshold) {
                continue;
            }
            count++;
            if (queued >= longest) {
                longest = queued;
                slowest = e.getKey();
            }
            if (count < input.maxDetails()) {
                details.add("snap trim queue for pg " + e.getKey() + " at " + queued);
            } else if (count == input.maxDetails()) {
                details.add("...more pgs affected");
            }
        }
        if (count > 0) {
            details.add("longest queue on pg " + slowest + " at " + longest);
            details.add(
                    "try decreasing \"osd snap trim sleep\" and/or increasing \"osd pg max concurrent snap trims\".");
            String summary =
                    "snap trim queue for " + count + " pg(s) >= " + threshold + " (mon_osd_snap_trim_queue_warn_on)";
            checks.accept(new HealthCheck("PG_SLOW_SNAP_TRIMMING", HealthCheck.WARN, summary, count, details));
        }
    }
}
