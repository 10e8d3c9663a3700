package io.spirula.common.tenant;

import static io.spirula.common.config.GlobalConf.TENANT_THROTTLE_EXEMPT;
import static io.spirula.common.config.GlobalConf.TENANT_THROTTLE_FACTOR;

import io.spirula.common.config.Config;
import java.util.List;
import java.util.Set;

/**
 * The operator's settings for all {@link TenantScheduler}s of a daemon.
 *
 * @param factor multiplies all prices; 0 turns the scheduling off
 * @param exempt the names of the tenants that are never paused for the sake of others
 */
record ThrottleSettings(double factor, Set<String> exempt) {
    static final ThrottleSettings DEFAULT = new ThrottleSettings(1, Set.of());

    static ThrottleSettings of(Config config) {
        return new ThrottleSettings(
                config.get(TENANT_THROTTLE_FACTOR),
                Set.copyOf(List.of(config.get(TENANT_THROTTLE_EXEMPT).strip().split("\\s*,\\s*"))));
    }

    boolean appliesTo(String tenant) {
        return factor > 0 && !exempt.contains(tenant);
    }
}
