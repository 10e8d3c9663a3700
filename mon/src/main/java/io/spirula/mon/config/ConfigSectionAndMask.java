package io.spirula.mon.config;

import io.spirula.crush.AbstractCrushMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The daemons and clients that an option of the central configuration applies to: those of a section ({@code global},
 * {@code osd}, {@code osd.3}, {@code client.rgw.a}). A mask limits it to a CRUSH location or a device class. Source:
 * mon/ConfigMap.cc.
 */
public record ConfigSectionAndMask(String section, String locationType, String locationValue, String deviceClass) {
    private static final Set<String> TYPES = Set.of("auth", "mon", "osd", "mds", "mgr", "client");
    private static final Set<String> BUCKET_TYPES =
            Set.of("host", "chassis", "rack", "row", "room", "datacenter", "root");

    /** Parses a target such as {@code osd/host:a/class:ssd}. Returns null if it is invalid. */
    public static @Nullable ConfigSectionAndMask parse(String who) {
        String section = "global";
        String type = "";
        String value = "";
        String deviceClass = "";
        for (String part : who.split("/", -1)) {
            int colon = part.indexOf(':');
            if (part.equals("global")) {
                section = part;
            } else if (colon >= 0 && part.startsWith("class:")) {
                deviceClass = part.substring(colon + 1);
            } else if (colon >= 0) {
                type = part.substring(0, colon);
                value = part.substring(colon + 1);
            } else if (TYPES.contains(part.split("\\.", 2)[0])) {
                section = part;
            } else {
                return null;
            }
        }
        return new ConfigSectionAndMask(section, type, value, deviceClass);
    }

    String mask() {
        String place = locationType.isEmpty() ? "" : locationType + ":" + locationValue;
        String disk = deviceClass.isEmpty() ? "" : "class:" + deviceClass;
        return place.isEmpty() || disk.isEmpty() ? place + disk : place + "/" + disk;
    }

    /**
     * Returns the config target that the operator probably meant: without a trailing {@code .*}, and with a reversed
     * mask such as {@code a:host} turned around.
     */
    ConfigSectionAndMask corrected() {
        boolean isSwapped = BUCKET_TYPES.contains(locationValue) && !BUCKET_TYPES.contains(locationType);
        return new ConfigSectionAndMask(
                section.replaceFirst("\\.\\*$", ""),
                isSwapped ? locationValue : locationType,
                isSwapped ? locationType : locationValue,
                deviceClass);
    }

    boolean isMasked() {
        return !locationType.isEmpty() || !deviceClass.isEmpty();
    }

    boolean covers(Map<String, String> location, String classOfDevice) {
        return (deviceClass.isEmpty() || deviceClass.equals(classOfDevice))
                && (locationType.isEmpty() || locationValue.equals(location.get(locationType)));
    }

    /**
     * Returns how broad this target's mask is; the entry with the lowest number takes precedence. From narrow to broad,
     * the order is: CRUSH locations by bucket type (host before rack), a device class, no mask.
     */
    int breadth(AbstractCrushMap crush) {
        int type = locationType.isEmpty() ? -1 : crush.typeId(locationType);
        return type >= 0 ? type : crush.typeNames().size() + (deviceClass.isEmpty() ? 1 : 0);
    }

    /** Returns the text of the target, as commands show it and the store contains it. */
    @Override
    public String toString() {
        return isMasked() ? section + "/" + mask() : section;
    }
}
