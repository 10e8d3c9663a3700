package io.spirula.mon.cluster;

import io.spirula.common.command.Json;
import io.spirula.common.maps.ReleaseFeatures;
import io.spirula.common.types.EntityType;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.session.SessionFeatureCounts;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Counts monitors, daemons and clients by their features, as {@code ceph features} prints them. Ceph: FeatureMap. */
public final class FeatureMap {
    private FeatureMap() {}

    public static Json of(MonSessionMap sessions, Supplier<QuorumStatus> quorum) {
        SessionFeatureCounts connected = sessions.features();
        int monitors = Math.max(1, quorum.get().quorum().size());
        Json all = Json.object().put("mon", List.of(feature(0x3f01cfbdfffdffffL, monitors)));
        for (EntityType type : List.of(EntityType.OSD, EntityType.MDS, EntityType.CLIENT)) {
            Map<Long, Long> counts = connected.of(type);
            if (!counts.isEmpty()) {
                all.put(type.toString(), Json.list(counts.entrySet(), e -> feature(e.getKey(), e.getValue())));
            }
        }
        return all.put("mgr", List.of(feature(0x3f01cfbdfffdffffL, 1)));
    }

    private static Json feature(long bits, long count) {
        return Json.object()
                .put("features", "0x" + Long.toHexString(bits))
                .put("release", ReleaseFeatures.looksLike(bits).toString())
                .put("num", count);
    }
}
