package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.stats.PoolStats;
import io.spirula.common.types.Uuid;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Pools' statistics by name. {@code perPool} tells whether the stores count used bytes for each pool. Ceph:
 * MGetPoolStatsReply.
 */
public record GetPoolStatsReply(long tid, long version, Uuid fsid, Map<String, PoolStats> stats, boolean perPool)
        implements Message {
    public static final MessageType<GetPoolStatsReply> TYPE =
            new MessageType<>(59, "MGetPoolStatsReply", 2, 1, GetPoolStatsReply::encode, GetPoolStatsReply::decode);

    public GetPoolStatsReply {
        stats = Collections.unmodifiableMap(new LinkedHashMap<>(stats));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(Uuid.CODEC, fsid)
                .map(stats, (k, o) -> o.string(k), (v, o) -> o.put(PoolStats.CODEC, v))
                .bool(perPool);
    }

    private static GetPoolStatsReply decode(Payload.PayloadDecoder in) {
        return new GetPoolStatsReply(
                in.tid(),
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.map(Decoder::string, d -> d.get(PoolStats.CODEC)),
                in.version() >= 2 && in.bool());
    }
}
