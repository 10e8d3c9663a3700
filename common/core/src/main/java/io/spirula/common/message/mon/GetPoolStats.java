package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.List;

/** Requests pools' statistics by name. Ceph: MGetPoolStats. */
public record GetPoolStats(long tid, long version, Uuid fsid, List<String> pools) implements Message {
    public static final MessageType<GetPoolStats> TYPE =
            new MessageType<>(58, "MGetPoolStats", 1, 1, GetPoolStats::encode, GetPoolStats::decode);

    public GetPoolStats {
        pools = List.copyOf(pools);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out).put(Uuid.CODEC, fsid).list(pools, (s, o) -> o.string(s));
    }

    private static GetPoolStats decode(Payload.PayloadDecoder in) {
        return new GetPoolStats(in.tid(), PaxosServiceHeader.decode(in), in.get(Uuid.CODEC), in.list(Decoder::string));
    }
}
