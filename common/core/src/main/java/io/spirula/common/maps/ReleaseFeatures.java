package io.spirula.common.maps;

import io.spirula.crush.CrushFeatures;

/**
 * Derives a client's release from its feature bits, and the reverse. Source: ceph_release_features and
 * ceph_release_from_features of common/ceph_releases and include/ceph_features.h.
 */
public final class ReleaseFeatures {
    private static final long CRUSH_TUNABLES = 1L << 18;
    private static final long CRUSH_TUNABLES2 = 1L << 25;
    private static final long OSDHASHPSPOOL = 1L << 30;
    private static final long OSD_CACHEPOOL = 1L << 35;
    /** The feature bit that CRUSH_TUNABLES3 and OSD_PRIMARY_AFFINITY share. */
    private static final long FIREFLY = 1L << 41;

    private static final long CRUSH_V4 = 1L << 48;
    private static final long CRUSH_TUNABLES5 = 1L << 58;
    private static final long MSG_ADDR2 = 1L << 59;
    /**
     * The two feature bits that together mean CRUSH_CHOOSE_ARGS, a feature of luminous. Bit 21 had another meaning in
     * old releases, so it counts only together with bit 57 (SERVER_JEWEL).
     */
    private static final long SERVER_LUMINOUS = 1L << 21 | 1L << 57;

    private ReleaseFeatures() {}

    /**
     * Returns the feature bits that all clients of a release have, limited to the features that an OSD map can require.
     */
    public static long of(CephRelease release) {
        long bits = CRUSH_TUNABLES;
        bits |= release.atLeast(CephRelease.DUMPLING) ? CRUSH_TUNABLES2 | OSDHASHPSPOOL : 0;
        bits |= release.atLeast(CephRelease.FIREFLY) ? FIREFLY | OSD_CACHEPOOL : 0;
        bits |= release.atLeast(CephRelease.HAMMER) ? CRUSH_V4 : 0;
        bits |= release.atLeast(CephRelease.JEWEL) ? CRUSH_TUNABLES5 : 0;
        bits |= release.atLeast(CephRelease.KRAKEN) ? MSG_ADDR2 : 0;
        bits |= release.atLeast(CephRelease.LUMINOUS) ? SERVER_LUMINOUS : 0;
        bits |= release.atLeast(CephRelease.SQUID) ? CrushFeatures.MSR : 0;
        return bits;
    }

    /**
     * Guesses a client's release: returns the newest release up to pacific whose feature bits are all in
     * {@code features}. Of several releases with equal bits, returns the oldest.
     */
    public static CephRelease looksLike(long features) {
        CephRelease like = CephRelease.UNKNOWN;
        for (int number = CephRelease.ARGONAUT.number(); number <= CephRelease.PACIFIC.number(); number++) {
            CephRelease release = CephRelease.of(number);
            if ((of(release) & ~features) != 0) {
                break;
            }
            if (like == CephRelease.UNKNOWN || of(release) != of(like)) {
                like = release;
            }
        }
        return like;
    }
}
