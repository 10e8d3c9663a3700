package io.spirula.osd.peering;

import static io.spirula.common.config.OsdConf.OSD_FORCE_AUTH_PRIMARY_MISSING_OBJECTS;
import static io.spirula.common.config.RecoveryConf.OSD_ASYNC_RECOVERY_MIN_COST;

import io.spirula.common.config.Config;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgInfo;

/**
 * The thresholds of missing objects above which an OSD is kept out of a PG's acting set, because clients would wait for
 * each missing object.
 *
 * @param primary the number of missing objects above which an OSD does not become primary; Ceph:
 *     osd_force_auth_primary_missing_objects
 * @param member the number above which a replica is recovered asynchronously, if min_size allows; Ceph:
 *     osd_async_recovery_min_cost
 */
public record ActingSetThresholds(long primary, long member) {
    public static final ActingSetThresholds DEFAULT = of(Config.defaults());

    public static ActingSetThresholds of(Config config) {
        return new ActingSetThresholds(
                config.get(OSD_FORCE_AUTH_PRIMARY_MISSING_OBJECTS), config.get(OSD_ASYNC_RECOVERY_MIN_COST));
    }

    /**
     * Estimates how many objects an OSD misses: those that it reports, and one for each entry by which its log differs
     * from the authoritative one.
     */
    static long of(PgInfo info, PgInfo authority) {
        return info.stats().stats().get(Counter.OBJECTS_MISSING)
                + Math.abs(authority.lastUpdate().version() - info.lastUpdate().version());
    }
}
