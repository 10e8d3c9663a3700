package io.spirula.rgw.store.format;

import io.spirula.common.admin.GatedFormat;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Map;

/** Gateways of an earlier release still serve the store, so this program must not write to it. */
public final class OldGatewaysException extends StoreException {
    private OldGatewaysException(String release, List<String> gateways, String advice) {
        super("gateways of release " + release + " are running (" + String.join(", ", gateways)
                + "), and this release cannot use their store beside them: " + advice);
    }

    /** Throws this exception unless all gateways, as {@link FormatRecord#gatewayLevels} lists them, read the format. */
    public static void throwIfAny(Map<String, Integer> levels) {
        List<String> oldest = GatedFormat.RELEASE_0_2.waitsFor(levels);
        if (!oldest.isEmpty()) {
            throw new OldGatewaysException("0.1", oldest, GatedFormat.WAY_FROM_0_1);
        }
        List<String> old = GatedFormat.INDEX_JOURNAL.waitsFor(levels);
        if (!old.isEmpty()) {
            throw new OldGatewaysException("0.2", old, "upgrade or stop all of them (docs/operate/upgrade.md)");
        }
    }
}
