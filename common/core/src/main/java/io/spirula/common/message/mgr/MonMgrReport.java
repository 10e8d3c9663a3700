package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The manager's report to the monitors: health, services, progress, and the digest of all statistics (an encoded
 * PGMapDigest) in the data segment. Ceph: MMonMgrReport.
 */
public record MonMgrReport(
        long version,
        HealthChecks healthChecks,
        Bytes serviceMap,
        Map<String, ProgressEvent> progressEvents,
        long gid,
        Bytes digest)
        implements Message {
    public static final MessageType<MonMgrReport> TYPE =
            new MessageType<>(0x706, "MMonMgrReport", 3, 1, MonMgrReport::encode, MonMgrReport::decode);

    public MonMgrReport {
        progressEvents = Collections.unmodifiableMap(new LinkedHashMap<>(progressEvents));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(HealthChecks.CODEC, healthChecks)
                .bytes(serviceMap)
                .map(progressEvents, (k, o) -> o.string(k), (v, o) -> o.put(ProgressEvent.CODEC, v))
                .u64(gid);
        out.data(digest);
    }

    private static MonMgrReport decode(Payload.PayloadDecoder in) {
        return new MonMgrReport(
                PaxosServiceHeader.decode(in),
                in.get(HealthChecks.CODEC),
                in.bytes(),
                in.map(Decoder::string, d -> d.get(ProgressEvent.CODEC)),
                in.version() >= 3 ? in.u64() : 0,
                in.data());
    }
}
