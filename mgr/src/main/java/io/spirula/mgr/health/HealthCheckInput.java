package io.spirula.mgr.health;

import static io.spirula.common.config.MonConf.MON_HEALTH_MAX_DETAIL;

import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.mgr.stats.PgMap;
import java.time.Instant;

/**
 * The inputs of the PG, pool and OSD health checks: the OSD map, the PG statistics, the options and the current time.
 */
public record HealthCheckInput(OsdMap map, PgMap pgs, Config config, Instant now) {
    /** Returns the maximum number of detail lines per check. */
    int maxDetails() {
        return config.get(MON_HEALTH_MAX_DETAIL).intValue();
    }

    String poolName(long pool) {
        String name = map.poolName(pool);
        return name == null ? "" : name;
    }
}
