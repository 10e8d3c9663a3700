package io.spirula.osd.location;

import static io.spirula.common.config.OsdConf.CRUSH_LOCATION;
import static io.spirula.common.config.OsdConf.CRUSH_LOCATION_HOOK;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An OSD's location in the CRUSH hierarchy. Ceph: CrushLocation.
 *
 * @param buckets the names of the buckets by type
 * @param source the origin of the location, for messages
 */
public record CrushLocation(SortedMap<String, String> buckets, String source) {

    /**
     * Parses {@code type=name} pairs, separated by spaces, tabs, commas or semicolons. If a type is given twice, the
     * last name applies.
     *
     * @throws ConfigException if the text is malformed or names no bucket
     */
    public static CrushLocation parse(String text, String source) {
        SortedMap<String, String> buckets = new TreeMap<>();
        for (String pair : text.split("[;, \t]+")) {
            int equals = pair.indexOf('=');
            if (!pair.isEmpty() && (equals < 0 || equals == pair.length() - 1)) {
                throw new ConfigException(
                        source + " '" + text + "' does not parse: '" + pair + "' is not of the form type=name");
            }
            if (!pair.isEmpty()) {
                buckets.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        if (buckets.isEmpty()) {
            throw new ConfigException(source + " '" + text + "' names no bucket: write, say, root=default host=a");
        }
        return new CrushLocation(buckets, source);
    }

    /**
     * Returns the location in the option {@code crush_location}, or the host's bucket under the root {@code default} if
     * the option is empty.
     *
     * @throws ConfigException if the option is malformed
     */
    public static CrushLocation configured(Config config, String host) {
        String text = config.get(CRUSH_LOCATION);
        return text.isEmpty()
                ? parse("root=default host=" + host, "the default location")
                : parse(text, CRUSH_LOCATION.name());
    }

    /**
     * Returns the program that determines the location, or an empty string if there is none or {@code crush_location}
     * overrides it.
     */
    public static String hook(Config config) {
        return config.get(CRUSH_LOCATION).isEmpty() ? config.get(CRUSH_LOCATION_HOOK) : "";
    }

    public List<String> pairs() {
        return buckets.entrySet().stream()
                .map(e -> e.getKey() + "=" + e.getValue())
                .toList();
    }

    @Override
    public String toString() {
        return pairs().stream().collect(Collectors.joining(" ", "'", "'")) + " (" + source + ")";
    }
}
