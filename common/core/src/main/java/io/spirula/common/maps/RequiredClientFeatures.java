package io.spirula.common.maps;

import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.crush.CrushFeatures;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Tunables;

/**
 * Computes the features that an OSD map requires of clients. Source: OSDMap::get_features and get_min_compat_client.
 */
final class RequiredClientFeatures {
    private RequiredClientFeatures() {}

    /** Returns the oldest release whose clients can use an OSD map if it has the given CRUSH map. */
    static CephRelease oldest(OsdMap map, CrushMap crush) {
        Tunables tunables = crush.tunables();
        if (CrushFeatures.requiresMsr(crush)) {
            return CephRelease.SQUID;
        }
        if (!map.pgUpmapPrimaries.isEmpty()) {
            return CephRelease.REEF;
        }
        if (!map.pgUpmap.isEmpty() || !map.pgUpmapItems.isEmpty() || crush.hasIncompatibleChooseArgs()) {
            return CephRelease.LUMINOUS;
        }
        if (CrushFeatures.hasNondefaultTunables5(tunables) || CrushFeatures.hasV5Rules(crush)) {
            return CephRelease.JEWEL;
        }
        if (CrushFeatures.hasV4Buckets(crush)) {
            return CephRelease.HAMMER;
        }
        if (CrushFeatures.hasNondefaultTunables3(tunables)
                || CrushFeatures.hasV2Rules(crush)
                || map.primaryAffinitySet
                || map.pools.values().stream()
                        .anyMatch(p -> p.isErasure() || p.isTier() || !p.tiers().isEmpty())) {
            return CephRelease.FIREFLY;
        }
        if (CrushFeatures.hasNondefaultTunables2(tunables)
                || CrushFeatures.hasNondefaultTunables(tunables)
                || map.pools.values().stream().anyMatch(p -> p.has(PoolFlag.HASHPSPOOL))) {
            return CephRelease.DUMPLING;
        }
        return CephRelease.ARGONAUT;
    }
}
