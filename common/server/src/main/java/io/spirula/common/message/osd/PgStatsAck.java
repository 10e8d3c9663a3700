package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The manager's acknowledgement of a {@link PgStatsReport}. Managers of the release pacific do not send it. Ceph:
 * MPGStatsAck.
 */
public record PgStatsAck(long tid, long version, Map<PgId, EVersion> pgStats) implements Message {
    public static final MessageType<PgStatsAck> TYPE =
            new MessageType<>(88, "MPGStatsAck", 1, 1, PgStatsAck::encode, PgStatsAck::decode);

    public PgStatsAck {
        pgStats = Collections.unmodifiableMap(new LinkedHashMap<>(pgStats));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .map(pgStats, (k, o) -> o.put(PgId.CODEC, k), (v, o) -> o.put(EVersion.CODEC, v));
    }

    private static PgStatsAck decode(Payload.PayloadDecoder in) {
        return new PgStatsAck(
                in.tid(), PaxosServiceHeader.decode(in), in.map(d -> d.get(PgId.CODEC), d -> d.get(EVersion.CODEC)));
    }
}
