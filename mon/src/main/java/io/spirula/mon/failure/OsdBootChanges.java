package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import java.time.Instant;

/**
 * The changes to an OSD's entry when it boots.
 *
 * @param weight the new weight, or {@link OsdMapEntry#OUT} to keep the current one
 * @param xinfo the updated history
 */
public record OsdBootChanges(int weight, OsdXInfo xinfo) {
    /**
     * Returns the changes for an OSD that boots.
     *
     * @param bootEpoch the epoch in which this process was first up, or 0 for never
     */
    public static OsdBootChanges of(OsdMap map, int osd, int bootEpoch, Instant now, OsdFailureSettings settings) {
        OsdMapEntry row = map.osd(osd);
        OsdXInfo xinfo = LaggyHistory.afterBoot(row.xinfo(), bootEpoch, now, settings.laggy());
        if (row.weight() != OsdMapEntry.OUT) {
            // An OSD that was replaced while it was in stays new until its weight is set.
            return new OsdBootChanges(row.has(OsdState.NEW) ? row.weight() : OsdMapEntry.OUT, xinfo);
        }
        boolean wanted = settings.in().any()
                || settings.in().autoOut() && row.has(OsdState.AUTOOUT)
                || settings.in().fresh() && row.has(OsdState.NEW);
        if (!wanted || !OsdMarkPolicy.mayMarkIn(map, osd)) {
            return new OsdBootChanges(OsdMapEntry.OUT, xinfo);
        }
        return xinfo.oldWeight() == 0
                ? new OsdBootChanges(OsdMapEntry.IN, xinfo)
                : new OsdBootChanges(xinfo.oldWeight(), xinfo.withOldWeight(0));
    }
}
