package io.spirula.mon.auth;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityName;
import io.spirula.mon.config.ConfigKeyService;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps the OSD caps of keys that are removed or restricted, in the same commit. The image headers and tasks that a
 * tenant has written outlive its key, and the manager must not do more for them than that tenant could have done.
 */
public record RevokedOsdCaps(ConfigKeyService configKeys, Supplier<OsdMap> osdMap) {
    /** Records the old caps of an entity, unless its new ones cover all images that it could change. */
    void changed(EntityName name, String before, String after) {
        OsdCaps old = OsdCaps.fromAnyAddress(before);
        if (old.writableScopes(null, Map.of()).contains(OsdCaps.NamespaceAndPrefix.WHOLE)) {
            return; // A key for all pools gains nothing through the manager.
        }
        OsdCaps next = OsdCaps.fromAnyAddress(after);
        OsdMap map = osdMap.get();
        map.pools().forEach((id, pool) -> {
            var applications = pool.applications();
            var kept = next.imageScopes(map.poolName(id), applications);
            // The keys of subvolumes come and go by the thousand.
            if (!applications.keySet().equals(Set.of("cephfs"))
                    && !old.imageScopes(map.poolName(id), applications).stream()
                            .allMatch(scope -> kept.stream().anyMatch(other -> other.contains(scope)))) {
                put(MonitorStateSnapshot.REVOKED_CAPS_PREFIX + name + "/", Bytes.of(before));
            }
        });
    }

    /** Stores caps under the first free number, unless a lower one has them. */
    private void put(String prefix, Bytes caps) {
        int number = 1;
        while (!caps.equals(Objects.requireNonNullElse(configKeys.latest(prefix + number), caps))) {
            number++;
        }
        configKeys.put(prefix + number, caps);
    }
}
