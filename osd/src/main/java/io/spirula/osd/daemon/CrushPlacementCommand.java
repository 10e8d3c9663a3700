package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.OSD_CRUSH_INITIAL_WEIGHT;

import io.spirula.common.json.JsonFormatter;
import io.spirula.osd.location.CrushLocation;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A command to the monitors that places a starting OSD in the CRUSH map.
 *
 * @param json the whole command
 */
record CrushPlacementCommand(String prefix, String json) {
    private static final double LEAST_WEIGHT = 0.00001;
    private static final double TEBIBYTE = 1L << 40;

    /**
     * Returns the command that moves the OSD into its buckets. The monitors create missing buckets, and keep the weight
     * of an OSD that has one. Ceph: OSD::update_crush_location.
     */
    static CrushPlacementCommand createOrMove(OsdSettings settings, CrushLocation location, long storeBytes) {
        double wanted = settings.config().get(OSD_CRUSH_INITIAL_WEIGHT);
        double weight = wanted >= 0 ? wanted : Math.max(LEAST_WEIGHT, storeBytes / TEBIBYTE);
        return of("osd crush create-or-move", json -> {
            json.put("id", settings.whoami()).putRaw("weight", String.format(Locale.ROOT, "%.4f", weight));
            json.array("args", () -> location.pairs().forEach(pair -> json.put("", pair)));
        });
    }

    /** Returns the command that sets the OSD's device class unless it has one. Ceph: OSD::update_crush_device_class. */
    static CrushPlacementCommand setDeviceClass(OsdSettings settings) {
        return of("osd crush set-device-class", json -> {
            json.put("class", settings.crushClass());
            json.array("ids", () -> json.put("", Integer.toString(settings.whoami())));
        });
    }

    static CrushPlacementCommand of(String prefix, Consumer<JsonFormatter> arguments) {
        JsonFormatter json = JsonFormatter.compact();
        json.openObject("").put("prefix", prefix);
        arguments.accept(json);
        json.close();
        return new CrushPlacementCommand(prefix, json.toString());
    }
}
