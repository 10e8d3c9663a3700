package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_MAX_PG_PER_OSD;
import static io.spirula.common.config.MonConf.MON_PG_WARN_MIN_PER_OSD;
import static io.spirula.common.config.MonConf.MON_POOL_QUOTA_CRIT_THRESHOLD;
import static io.spirula.common.config.MonConf.MON_POOL_QUOTA_WARN_THRESHOLD;
import static io.spirula.common.config.MonConf.MON_WARN_ON_MISPLACED;
import static io.spirula.common.config.MonConf.MON_WARN_ON_POOL_NO_APP;
import static io.spirula.common.config.MonConf.MON_WARN_ON_TOO_FEW_OSDS;
import static io.spirula.common.config.MonConf.OSD_POOL_DEFAULT_SIZE;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks for pools near their quotas, without an application, or with too few or too many placement groups; for unfound
 * objects; and for too few OSDs.
 */
public record PoolHealth(HealthCheckInput input, Consumer<HealthCheck> checks) {
    private static final String NAME_IT =
            "use 'ceph osd pool application enable <pool-name> <app-name>', where <app-name> is 'cephfs',"
                    + " 'rbd', 'rgw', or freeform for custom applications.";

    public static void check(HealthCheckInput input, Consumer<HealthCheck> checks) {
        PoolHealth health = new PoolHealth(input, checks);
        health.osds();
        health.pgsPerOsd();
        health.pgpNum();
        health.quotas();
        health.objects();
        health.applications();
    }

    private void warn(String code, String summary, long count, List<String> details) {
        checks.accept(new HealthCheck(code, HealthCheck.WARN, summary, count, details));
    }

    private void osds() {
        int exist = input.map().numOsds();
        long wanted = input.config().get(OSD_POOL_DEFAULT_SIZE);
        if (exist < wanted && input.config().get(MON_WARN_ON_TOO_FEW_OSDS)) {
            String text = "OSD count " + exist + " < osd_pool_default_size " + wanted;
            warn("TOO_FEW_OSDS", text, wanted - exist, List.of());
        }
    }

    private void pgsPerOsd() {
        int in = input.map().numInOsds();
        if (in == 0) {
            return;
        }
        long copies = Math.max(input.pgs().upReplicas(), input.pgs().pgStats().size());
        long per = copies / in;
        long least = input.config().get(MON_PG_WARN_MIN_PER_OSD);
        if (least > 0 && !input.map().pools().isEmpty() && per > 0 && per < least) {
            warn("TOO_FEW_PGS", "too few PGs per OSD (" + per + " < min " + least + ")", least - per, List.of());
        }
        long most = input.config().get(MON_MAX_PG_PER_OSD);
        if (most > 0 && per > most) {
            warn("TOO_MANY_PGS", "too many PGs per OSD (" + per + " > max " + most + ")", per - most, List.of());
        }
    }

    private void pgpNum() {
        List<String> details = new ArrayList<>();
        input.map().pools().forEach((id, pool) -> {
            if (pool.pgNumTarget() > pool.pgpNumTarget()) {
                details.add("pool " + input.poolName(id) + " pg_num " + pool.pgNumTarget() + " > pgp_num "
                        + pool.pgpNumTarget());
            }
        });
        HealthWarningFactory.ifAny(checks, "SMALLER_PGP_NUM", details.size() + " pools have pg_num > pgp_num", details);
    }

    /**
     * Raises POOL_NEAR_FULL and POOL_FULL for pools above the warning and critical thresholds of their quotas. Skips a
     * quota that is already reached, because the OSD map flags that pool as full.
     */
    private void quotas() {
        float warnAt = input.config().get(MON_POOL_QUOTA_WARN_THRESHOLD) / 100f;
        float critAt = input.config().get(MON_POOL_QUOTA_CRIT_THRESHOLD) / 100f;
        if (warnAt == 0 && critAt == 0) {
            return;
        }
        List<String> full = new ArrayList<>();
        List<String> near = new ArrayList<>();
        int fullPools = 0;
        int nearPools = 0;
        for (Map.Entry<Long, PgPool> e : input.map().pools().entrySet()) {
            int fullBefore = full.size();
            int nearBefore = near.size();
            PgPool pool = e.getValue();
            String has = "pool '" + input.poolName(e.getKey()) + "' has ";
            long objects = input.pgs().objects(e.getKey());
            String text = has + objects + " objects (max " + pool.quotaMaxObjects() + ")";
            grade(objects, pool.quotaMaxObjects(), warnAt, critAt, text, near, full);
            long bytes = input.pgs().quotaBytes(e.getKey());
            text = has + NumberFormats.bytes(bytes) + " (max " + NumberFormats.bytes(pool.quotaMaxBytes()) + ")";
            grade(bytes, pool.quotaMaxBytes(), warnAt, critAt, text, near, full);
            fullPools += full.size() > fullBefore ? 1 : 0;
            nearPools += near.size() > nearBefore ? 1 : 0;
        }
        if (fullPools > 0) {
            checks.accept(new HealthCheck("POOL_FULL", HealthCheck.ERR, fullPools + " pools full", fullPools, full));
        }
        if (nearPools > 0) {
            warn("POOL_NEAR_FULL", nearPools + " pools nearfull", nearPools, near);
        }
    }

    private static void grade(
            long value, long quota, float warnAt, float critAt, String text, List<String> near, List<String> full) {
        if (quota <= 0 || value >= quota) {
            return;
        }
        if (critAt > 0 && value >= quota * critAt) {
            full.add(text);
        } else if (warnAt > 0 && value >= quota * warnAt) {
            near.add(text);
        }
    }

    private void objects() {
        ObjectStats total = input.pgs().total();
        long copies = total.get(ObjectStats.Counter.OBJECT_COPIES);
        long misplaced = total.get(ObjectStats.Counter.OBJECTS_MISPLACED);
        if (misplaced > 0 && copies > 0 && input.config().get(MON_WARN_ON_MISPLACED)) {
            String text = misplaced + "/" + copies + " objects misplaced (" + percent(misplaced, copies) + "%)";
            warn("OBJECT_MISPLACED", text, misplaced, List.of());
        }
        long objects = total.get(ObjectStats.Counter.OBJECTS);
        long unfound = total.get(ObjectStats.Counter.OBJECTS_UNFOUND);
        if (unfound > 0 && objects > 0) {
            String text = unfound + "/" + objects + " objects unfound (" + percent(unfound, objects) + "%)";
            warn("OBJECT_UNFOUND", text, unfound, unfoundByPg());
        }
        long errors = total.get(ObjectStats.Counter.SCRUB_ERRORS);
        if (errors > 0) {
            checks.accept(
                    new HealthCheck("OSD_SCRUB_ERRORS", HealthCheck.ERR, errors + " scrub errors", errors, List.of()));
        }
    }

    private List<String> unfoundByPg() {
        List<String> details = new ArrayList<>();
        for (var e : input.pgs().pgStats().entrySet()) {
            long unfound = e.getValue().stats().get(ObjectStats.Counter.OBJECTS_UNFOUND);
            if (unfound > 0) {
                details.add("pg " + e.getKey() + " has " + unfound + " unfound objects");
            }
            if (details.size() > input.maxDetails()) {
                details.add("(additional pgs left out for brevity)");
                break;
            }
        }
        return details;
    }

    private static String percent(long part, long whole) {
        return NumberFormats.fixed((double) part / whole * 100.0, 3);
    }

    private void applications() {
        if (!input.config().get(MON_WARN_ON_POOL_NO_APP)) {
            return;
        }
        List<String> details = new ArrayList<>();
        input.map().pools().forEach((id, pool) -> {
            boolean inUse = input.pgs().pool(id).get(ObjectStats.Counter.OBJECTS) > 0;
            if (pool.applications().isEmpty() && pool.tierOf() < 0 && inUse) {
                details.add("application not enabled on pool '" + input.poolName(id) + "'");
            }
        });
        if (!details.isEmpty()) {
            int count = details.size();
            details.add(NAME_IT);
            warn("POOL_APP_NOT_ENABLED", count + " pool(s) do not have an application enabled", count, details);
        }
    }
}
