package io.spirula.osd.scrub;

import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_INTERVAL;
import static io.spirula.common.config.ScrubConf.OSD_DEEP_SCRUB_RANDOMIZE_RATIO;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_BEGIN_HOUR;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_BEGIN_WEEK_DAY;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_END_HOUR;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_END_WEEK_DAY;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_INTERVAL_RANDOMIZE_RATIO;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_LOAD_THRESHOLD;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_MAX_INTERVAL;
import static io.spirula.common.config.ScrubConf.OSD_SCRUB_MIN_INTERVAL;

import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/**
 * The options that decide when scrubs may begin and when a PG is due for one. The random part of a PG's interval
 * depends on the PG and the time of its last scrub, so that repeated calls return the same time. Source:
 * OSD::scrub_time_permit, OSDService::ScrubJob (osd/OSD.cc), PG::is_time_for_deep.
 *
 * @param beginHour osd_scrub_begin_hour, in local time; if it equals {@code endHour}, scrubs may begin at any hour
 * @param beginDay osd_scrub_begin_week_day, where 0 is Sunday; if it equals {@code endDay}, scrubs may begin on any day
 * @param loadThreshold osd_scrub_load_threshold, the load average per processor
 * @param min osd_scrub_min_interval; this option, {@code max} and {@code deep} can be overridden by the pool's own
 * @param randomizeRatio osd_scrub_interval_randomize_ratio
 * @param deepRandomizeRatio osd_deep_scrub_randomize_ratio
 */
public record ScrubSchedulePolicy(
        int beginHour,
        int endHour,
        int beginDay,
        int endDay,
        double loadThreshold,
        Duration min,
        Duration max,
        Duration deep,
        double randomizeRatio,
        double deepRandomizeRatio) {

    /**
     * The time of a PG's next scrub.
     *
     * @param at the earliest time, if the hour and the load permit scrubs
     * @param deadline the time from which on the hour and the load do not matter
     */
    public record DueTime(Instant at, Instant deadline) {}

    static ScrubSchedulePolicy of(Config config) {
        return new ScrubSchedulePolicy(
                config.get(OSD_SCRUB_BEGIN_HOUR).intValue(),
                config.get(OSD_SCRUB_END_HOUR).intValue(),
                config.get(OSD_SCRUB_BEGIN_WEEK_DAY).intValue(),
                config.get(OSD_SCRUB_END_WEEK_DAY).intValue(),
                config.get(OSD_SCRUB_LOAD_THRESHOLD),
                ScrubSettings.seconds(config, OSD_SCRUB_MIN_INTERVAL),
                ScrubSettings.seconds(config, OSD_SCRUB_MAX_INTERVAL),
                ScrubSettings.seconds(config, OSD_DEEP_SCRUB_INTERVAL),
                config.get(OSD_SCRUB_INTERVAL_RANDOMIZE_RATIO),
                config.get(OSD_DEEP_SCRUB_RANDOMIZE_RATIO));
    }

    /** Returns whether scrubs may begin at this hour and on this day. */
    public boolean permits(Instant now, ZoneId zone) {
        ZonedDateTime local = now.atZone(zone);
        int day = local.getDayOfWeek().getValue() % 7;
        return isWithin(local.getHour(), beginHour, endHour) && isWithin(day, beginDay, endDay);
    }

    private static boolean isWithin(int value, int begin, int end) {
        return begin == end || (begin < end ? value >= begin && value < end : value >= begin || value < end);
    }

    public DueTime due(PgId pg, PgPool pool, LastScrubStamps history) {
        Instant last = history.lastScrubStamp();
        Duration least = ofPool(pool, "scrub_min_interval", min);
        Duration most = ofPool(pool, "scrub_max_interval", max);
        long spread = (long) (least.toNanos() * randomizeRatio * fraction(pg, last, 1));
        return new DueTime(last.plus(least).plusNanos(spread), most.isZero() ? Instant.MAX : last.plus(most));
    }

    /** Returns the time since the last scrub after which the next one is overdue. */
    public Duration longest(PgPool pool, boolean deep) {
        return deep ? ofPool(pool, "deep_scrub_interval", this.deep) : ofPool(pool, "scrub_max_interval", max);
    }

    /** Returns whether a scrub that is due should be a deep scrub. */
    public boolean isTimeForDeep(PgId pg, PgPool pool, LastScrubStamps history, Instant now) {
        Duration interval = ofPool(pool, "deep_scrub_interval", deep);
        return !history.lastDeepScrubStamp().plus(interval).isAfter(now)
                || fraction(pg, history.lastScrubStamp(), 2) < deepRandomizeRatio;
    }

    private static Duration ofPool(PgPool pool, String option, Duration otherwise) {
        return pool.options().value(option) instanceof Double seconds && seconds > 0
                ? Duration.ofNanos((long) (seconds * 1e9))
                : otherwise;
    }

    /**
     * Returns a repeatable pseudorandom number from 0 to 1, derived from a PG and the time of its last scrub.
     *
     * @param question a salt, so that different scheduling decisions get independent numbers
     */
    private static double fraction(PgId pg, Instant last, int question) {
        long h = pg.pool() * 0x9e3779b97f4a7c15L + pg.seed() + last.getEpochSecond() * 31 + last.getNano() + question;
        h = (h ^ h >>> 33) * 0xff51afd7ed558ccdL; // MurmurHash3's finalizer
        h = (h ^ h >>> 33) * 0xc4ceb9fe1a85ec53L;
        return ((h ^ h >>> 33) >>> 11) * 0x1p-53;
    }

    /** Returns whether the flags of the map and the pool permit deep scrubs, or shallow ones. */
    public static boolean mayScrub(OsdMap map, PgPool pool, boolean deep) {
        return !map.has(deep ? OsdMapFlag.NODEEP_SCRUB : OsdMapFlag.NOSCRUB)
                && !pool.has(deep ? PoolFlag.NODEEP_SCRUB : PoolFlag.NOSCRUB);
    }
}
