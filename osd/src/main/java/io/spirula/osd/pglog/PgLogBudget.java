package io.spirula.osd.pglog;

import static io.spirula.common.config.RecoveryConf.OSD_MAX_PG_LOG_ENTRIES;
import static io.spirula.common.config.RecoveryConf.OSD_MIN_PG_LOG_ENTRIES;
import static io.spirula.common.config.RecoveryConf.OSD_PG_LOG_DUPS_TRACKED;
import static io.spirula.common.config.RecoveryConf.OSD_PG_LOG_TRIM_MAX;
import static io.spirula.common.config.RecoveryConf.OSD_PG_LOG_TRIM_MIN;
import static io.spirula.common.config.RecoveryConf.OSD_TARGET_PG_LOG_ENTRIES_PER_OSD;

import io.spirula.common.config.Config;

/**
 * The limits of an OSD's placement group logs: a total number of entries that is divided evenly among the PGs, within a
 * minimum and a maximum for each. Source: OSDService::get_target_pg_log_entries.
 *
 * @param entries osd_target_pg_log_entries_per_osd, over all PGs; 0 for the minimum for each
 * @param min osd_min_pg_log_entries
 * @param max osd_max_pg_log_entries, which applies even if it is less than {@code min}
 * @param trimMin osd_pg_log_trim_min
 * @param trimMax osd_pg_log_trim_max
 * @param dups osd_pg_log_dups_tracked
 */
public record PgLogBudget(int entries, int min, int max, int trimMin, int trimMax, int dups) {
    /**
     * Reads the PG log limits from the configuration.
     *
     * @throws io.spirula.common.config.ConfigException if an option is invalid
     */
    public static PgLogBudget of(Config config) {
        return new PgLogBudget(
                config.count(OSD_TARGET_PG_LOG_ENTRIES_PER_OSD),
                config.count(OSD_MIN_PG_LOG_ENTRIES),
                config.count(OSD_MAX_PG_LOG_ENTRIES),
                config.count(OSD_PG_LOG_TRIM_MIN),
                config.count(OSD_PG_LOG_TRIM_MAX),
                config.count(OSD_PG_LOG_DUPS_TRACKED));
    }

    /** Returns the limits of each PG's log if the OSD has {@code pgCount} PGs. */
    public PgLog.Limits limitsPerPg(int pgCount) {
        int share = pgCount > 0 ? entries / pgCount : 0;
        return new PgLog.Limits(Math.min(max, Math.max(min, share)), trimMin, trimMax, dups);
    }
}
