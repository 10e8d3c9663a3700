package io.spirula.mon.service;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes and counts the metadata that daemons report about themselves and their hosts, such as versions. */
public final class DaemonMetadata {
    private DaemonMetadata() {}

    public static Bytes encode(Map<String, String> metadata) {
        return new Encoder()
                .map(new TreeMap<>(metadata), (k, o) -> o.string(k), (v, o) -> o.string(v))
                .toBytes();
    }

    public static Map<String, String> decode(@Nullable Bytes stored) {
        return stored == null ? Map.of() : new Decoder(stored).map(Decoder::string, Decoder::string);
    }

    /** Returns why a daemon with this metadata may not take part in the cluster, or null if it may. */
    public static @Nullable String refusal(Map<String, String> metadata) {
        return GatedFormat.RELEASE_0_2
                        .waitsFor(Map.of("", GatedFormat.levelIn(metadata)))
                        .isEmpty()
                ? null
                : "it runs release 0.1: " + GatedFormat.WAY_FROM_0_1;
    }

    /** Returns the number of daemons for each value of a property. */
    public static Json count(Iterable<Map<String, String>> metadata, String property) {
        Map<String, Integer> counts = new TreeMap<>();
        metadata.forEach(m -> counts.merge(m.getOrDefault(property, "unknown"), 1, Integer::sum));
        return CommandOutputFormats.object(counts);
    }

    /** Returns whether a daemon has reported a release that cannot read a format. */
    public static boolean lacks(GatedFormat format, Map<String, String> metadata) {
        return metadata.containsKey(ReportedCephVersion.SPIRULA_VERSION_KEY)
                && GatedFormat.levelIn(metadata) < format.level();
    }
}
