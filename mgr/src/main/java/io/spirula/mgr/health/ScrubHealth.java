package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_OSD_WARN_NUM_REPAIRED;
import static io.spirula.common.config.MonConf.MON_WARN_PG_NOT_DEEP_SCRUBBED_RATIO;
import static io.spirula.common.config.MonConf.MON_WARN_PG_NOT_SCRUBBED_RATIO;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_INTERVAL;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_MAX_INTERVAL;

import io.spirula.common.format.TimeFormats;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks for placement groups with overdue scrubs, for damaged objects and large omaps, and for OSDs with many repaired
 * objects. Source: PGMap::get_health_checks.
 */
public record ScrubHealth(HealthCheckInput input, Consumer<HealthCheck> checks) {

    public static void check(HealthCheckInput input, Consumer<HealthCheck> checks) {
        ScrubHealth health = new ScrubHealth(input, checks);
        health.repairs();
        health.largeOmaps();
        health.damagedObjects();
        double ratio = input.config().get(MON_WARN_PG_NOT_SCRUBBED_RATIO);
        double interval = input.config().get(OSD_SCRUB_MAX_INTERVAL).toMillis() / 1e3;
        health.overdue(
                "PG_NOT_SCRUBBED", "scrubbed", ratio, "scrub_max_interval", interval, LastScrubStamps::lastScrubStamp);
        ratio = input.config().get(MON_WARN_PG_NOT_DEEP_SCRUBBED_RATIO);
        interval = input.config().get(OSD_DEEP_SCRUB_INTERVAL).toMillis() / 1e3;
        health.overdue(
                "PG_NOT_DEEP_SCRUBBED",
                "deep-scrubbed",
                ratio,
                "deep_scrub_interval",
                interval,
                LastScrubStamps::lastDeepScrubStamp);
    }

    private void largeOmaps() {
        List<String> details = new ArrayList<>();
        long total = 0;
        for (long pool : input.map().pools().keySet()) {
            long large = input.pgs().pool(pool).get(ObjectStats.Counter.LARGE_OMAP_OBJECTS);
            if (large > 0) {
                total += large;
                details.add(large + " large objects found in pool '" + input.poolName(pool) + "'");
            }
        }
        if (total > 0) {
            details.add("Search the cluster log for 'Large omap object found' for more details.");
            checks.accept(new HealthCheck(
                    "LARGE_OMAP_OBJECTS", HealthCheck.WARN, total + " large omap objects", total, details));
        }
    }

    private void damagedObjects() {
        List<String> all = input.pgs().osds().entrySet().stream()
                .filter(e -> input.map().isUp(e.getKey()))
                .map(e -> e.getValue().alerts().getOrDefault(e.getKey(), Map.of()))
                .flatMap(alerts ->
                        alerts.getOrDefault(OsdStat.OBJECT_DAMAGED, "").lines())
                .toList();
        if (all.isEmpty()) {
            return;
        }
        List<String> details =
                new ArrayList<>(all.stream().limit(input.maxDetails()).toList());
        if (all.size() > details.size()) {
            details.add((all.size() - details.size()) + " more objects...");
        }
        String summary = all.size() + " objects are damaged beyond their pools' redundancy";
        checks.accept(new HealthCheck(OsdStat.OBJECT_DAMAGED, HealthCheck.ERR, summary, all.size(), details));
    }

    private void repairs() {
        long most = input.config().get(MON_OSD_WARN_NUM_REPAIRED);
        List<String> details = new ArrayList<>();
        input.pgs().osds().forEach((osd, stat) -> {
            if (stat.shardsRepaired() > most) {
                details.add("osd." + osd + " had " + stat.shardsRepaired() + " reads repaired");
            }
        });
        HealthWarningFactory.ifAny(
                checks, "OSD_TOO_MANY_REPAIRS", "Too many repaired reads on " + details.size() + " OSDs", details);
    }

    /**
     * Raises a health check for the PGs whose last scrub, as returned by {@code last}, is too long ago.
     *
     * @param ratio the share of the interval by which a scrub may be late; 0 disables the check
     */
    private void overdue(
            String code,
            String what,
            double ratio,
            String poolOption,
            double interval,
            Function<LastScrubStamps, Instant> last) {
        if (ratio <= 0) {
            return;
        }
        List<String> details = new ArrayList<>();
        int count = 0;
        int maxDetails = input.maxDetails();
        for (var pool : input.map().pools().entrySet()) {
            Instant cutoff = input.now().minus(age(pool.getValue(), poolOption, interval, ratio));
            List<PgStats> pgs = input.pgs().statsOfPool(pool.getKey());
            for (int seed = 0; seed < pgs.size(); seed++) {
                Instant stamp = last.apply(pgs.get(seed).scrub());
                if (stamp.isBefore(cutoff) && count++ < maxDetails) {
                    details.add("pg " + new PgId(pool.getKey(), seed) + " not " + what + " since "
                            + TimeFormats.local(stamp));
                }
            }
        }
        if (count > details.size()) {
            details.add((count - details.size()) + " more pgs... ");
        }
        if (count > 0) {
            checks.accept(
                    new HealthCheck(code, HealthCheck.WARN, count + " pgs not " + what + " in time", count, details));
        }
    }

    private static Duration age(PgPool pool, String option, double interval, double ratio) {
        double seconds = pool.options().value(option) instanceof Double own && own > 0 ? own : interval;
        return Duration.ofMillis((long) (seconds * (1 + ratio) * 1000));
    }
}
