package io.spirula.common.message.mon;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.HealthChecks;
import java.util.Map;
import java.util.TreeMap;

/**
 * A health warning in a metadata server's beacon, which the monitors show as a health check. Ceph: MDSHealthMetric.
 *
 * @param kind Ceph's mds_metric_t; the constants of this class are those that Spirula raises
 */
public record MdsHealthMetric(int kind, HealthChecks.Severity severity, String message, Map<String, String> metadata) {
    public static final int TRIM = 1;
    public static final int CLIENT_RECALL = 2;
    public static final int CLIENT_LATE_RELEASE = 3;
    public static final int DAMAGE = 8;
    public static final int READ_ONLY = 9;
    public static final int SLOW_REQUEST = 10;
    public static final int CACHE_OVERSIZED = 11;
    public static final int SLOW_METADATA_IO = 12;

    public static final Codec<MdsHealthMetric> CODEC =
            Codec.struct(1, 1, MdsHealthMetric::encode, MdsHealthMetric::decode);

    public MdsHealthMetric {
        metadata = SortedCollections.copy(metadata);
    }

    private void encode(Encoder out) {
        out.u16(kind).u8(severity.code()).string(message).put(SortedCollections.TEXTS, new TreeMap<>(metadata));
    }

    private static MdsHealthMetric decode(Decoder in) {
        return new MdsHealthMetric(
                in.u16(), HealthChecks.Severity.of(in.u8()), in.string(), in.get(SortedCollections.TEXTS));
    }
}
