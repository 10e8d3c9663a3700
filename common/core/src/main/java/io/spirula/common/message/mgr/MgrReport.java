package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A daemon's report to the manager: descriptions of new counters, the values of all counters, and health metrics. The
 * remaining bytes contain performance metrics and a service's task status. Ceph: MMgrReport.
 */
public record MgrReport(
        String daemonName,
        List<PerfCounterType> declareTypes,
        Bytes packed,
        List<String> undeclareTypes,
        String serviceName,
        @Nullable Map<String, String> daemonStatus,
        List<DaemonHealthMetric> healthMetrics,
        Bytes config,
        Bytes metrics)
        implements Message {
    /** The packed values of a daemon without counters: a versioned structure without members. */
    public static final Bytes NO_COUNTERS = Bytes.ofHex("010100000000");

    /** The encoded end of a report that has neither performance metrics nor a task status. */
    public static final Bytes NO_METRICS = Bytes.zeros(6);

    public static final MessageType<MgrReport> TYPE =
            new MessageType<>(0x702, "MMgrReport", 9, 1, MgrReport::encode, MgrReport::decode);

    public MgrReport {
        declareTypes = List.copyOf(declareTypes);
        undeclareTypes = List.copyOf(undeclareTypes);
        healthMetrics = List.copyOf(healthMetrics);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.string(daemonName)
                .list(declareTypes, (v, o) -> o.put(PerfCounterType.CODEC, v))
                .bytes(packed)
                .list(undeclareTypes, (v, o) -> o.string(v))
                .string(serviceName);
        out.bool(daemonStatus != null);
        if (daemonStatus != null) {
            out.map(daemonStatus, (k, o) -> o.string(k), (v, o) -> o.string(v));
        }
        out.list(healthMetrics, (v, o) -> o.put(DaemonHealthMetric.CODEC, v))
                .bytes(config)
                .raw(metrics);
    }

    private static MgrReport decode(Payload.PayloadDecoder in) {
        return new MgrReport(
                in.string(),
                in.list(d -> d.get(PerfCounterType.CODEC)),
                in.bytes(),
                in.list(Decoder::string),
                in.string(),
                in.bool() ? in.map(Decoder::string, Decoder::string) : null,
                in.list(d -> d.get(DaemonHealthMetric.CODEC)),
                in.bytes(),
                in.rest());
    }
}
