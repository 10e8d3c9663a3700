package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdRestrictionFlag;

/**
 * Decides whether an OSD may be marked down, up, out or in, given the flags (nodown and so on), mon_osd_min_up_ratio
 * and mon_osd_min_in_ratio. If too many OSDs seem to have failed, the monitors themselves are probably disconnected.
 * Callers pass the pending map, so that earlier decisions count.
 */
public final class OsdMarkPolicy {
    private OsdMarkPolicy() {}

    public static boolean mayMarkDown(OsdMap map, int osd, OsdFailureSettings settings) {
        return mayMarkDown(map, osd, 0, settings);
    }

    /**
     * Returns whether the flags and mon_osd_min_up_ratio allow marking an OSD down.
     *
     * @param decided the number of OSDs that the caller has already decided to mark down, but that {@code map} still
     *     shows as up
     */
    static boolean mayMarkDown(OsdMap map, int osd, int decided, OsdFailureSettings settings) {
        int all = map.numOsds();
        return !OsdRestrictionFlag.NODOWN.holds(map, osd)
                && all > 0
                && (float) (map.numUpOsds() - decided) / all >= (float) settings.minUpRatio();
    }

    public static boolean mayMarkUp(OsdMap map, int osd) {
        return !OsdRestrictionFlag.NOUP.holds(map, osd);
    }

    public static boolean mayMarkIn(OsdMap map, int osd) {
        return !OsdRestrictionFlag.NOIN.holds(map, osd);
    }

    /**
     * Returns whether one more OSD may be marked out without violating mon_osd_min_in_ratio.
     *
     * @param decided the number of OSDs that the caller has already decided to mark out, but that {@code map} still
     *     shows as in
     */
    static boolean mayMarkMoreOut(OsdMap map, int decided, OsdFailureSettings settings) {
        int all = map.numOsds();
        return all > 0 && (float) (map.numInOsds() - decided) / all >= (float) settings.minInRatio();
    }
}
