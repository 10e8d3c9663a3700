package io.spirula.common.maps.lookup;

import io.spirula.common.maps.OsdMap;
import io.spirula.crush.AbstractCrushMap;

/** Finds the CRUSH subtrees of OSDs, by which monitors and OSDs tell independent reporters of a failure apart. */
public final class OsdSubtrees {
    private OsdSubtrees() {}

    /** Returns the name of the OSD's CRUSH ancestor of the given type, or the OSD's own name if there is none. */
    public static String nameOf(OsdMap map, int osd, String type) {
        for (AbstractCrushMap.AncestorBucket above : map.crushMap().fullLocation(osd)) {
            if (above.type().equals(type)) {
                return above.name();
            }
        }
        return "osd." + osd;
    }
}
