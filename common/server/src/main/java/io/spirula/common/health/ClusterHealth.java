package io.spirula.common.health;

import io.spirula.common.command.Json;
import io.spirula.common.maps.HealthCheck;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The health of the cluster at one time.
 *
 * @param status the worst severity of the checks that are not muted, such as {@code HEALTH_OK}
 * @param checks the failed checks by their codes, including muted ones
 */
public record ClusterHealth(String status, SortedMap<String, HealthCheck> checks, SortedMap<String, HealthMute> mutes) {
    public ClusterHealth {
        checks = Collections.unmodifiableSortedMap(new TreeMap<>(checks));
        mutes = Collections.unmodifiableSortedMap(new TreeMap<>(mutes));
    }

    /** Returns the health in the form of {@code ceph health}. */
    public Json json(boolean detail) {
        Json all = Json.object();
        checks.forEach((code, check) -> all.put(code, json(check, detail)));
        return Json.object()
                .put("status", status)
                .put("checks", all)
                .put("mutes", Json.list(mutes.values(), HealthMute::json));
    }

    /** Returns one check in the form of {@code ceph health}. */
    public Json json(HealthCheck check, boolean detail) {
        Json json = Json.object()
                .put("severity", check.severity())
                .put("summary", Json.object().put("message", check.summary()).put("count", check.count()));
        if (detail) {
            json.put("detail", Json.list(check.detail(), d -> Json.object().put("message", d)));
        }
        return json.put("muted", mutes.containsKey(check.code()));
    }
}
