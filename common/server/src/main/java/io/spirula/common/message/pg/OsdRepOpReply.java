package io.spirula.common.message.pg;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.TraceInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * A replica's reply that a write is durable or was refused. Ceph: MOSDRepOpReply.
 *
 * @param further the replies to other writes of the same commit, in their order. They are in the data segment, which
 *     Ceph leaves empty
 */
public record OsdRepOpReply(
        long tid,
        int epoch,
        int minEpoch,
        ReqId reqId,
        ShardPgId pg,
        int ackType,
        int result,
        EVersion lastCompleteOndisk,
        PgShard from,
        List<OsdRepOpReply> further)
        implements Message.HighPriority {
    public static final MessageType<OsdRepOpReply> TYPE =
            new MessageType<>(113, "MOSDRepOpReply", 2, 1, OsdRepOpReply::encode, OsdRepOpReply::decode);

    /** Creates the reply to one write. */
    public OsdRepOpReply(
            long tid,
            int epoch,
            int minEpoch,
            ReqId reqId,
            ShardPgId pg,
            int ackType,
            int result,
            EVersion lastCompleteOndisk,
            PgShard from) {
        this(tid, epoch, minEpoch, reqId, pg, ackType, result, lastCompleteOndisk, from, List.of());
    }

    /** Returns a copy of this reply that also carries the replies to other writes of the same commit. */
    public OsdRepOpReply with(List<OsdRepOpReply> replies) {
        return new OsdRepOpReply(
                tid, epoch, minEpoch, reqId, pg, ackType, result, lastCompleteOndisk, from, List.copyOf(replies));
    }

    private void encode(Payload.PayloadEncoder out) {
        encodeFields(out);
        if (!further.isEmpty()) {
            Encoder data = new Encoder(128 * further.size());
            out.data(data.list(further, (reply, o) -> reply.encodeFields(o.u64(reply.tid)))
                    .toBytes());
        }
    }

    private void encodeFields(Encoder out) {
        out.u32(epoch).u32(minEpoch);
        TraceInfo.encode(out);
        out.put(ReqId.CODEC, reqId)
                .put(ShardPgId.CODEC, pg)
                .u8(ackType)
                .u32(result)
                .put(EVersion.CODEC, lastCompleteOndisk)
                .put(PgShard.CODEC, from);
    }

    private static OsdRepOpReply decode(Payload.PayloadDecoder in) {
        OsdRepOpReply first = decodeFields(in.tid(), in);
        return in.data().isEmpty() ? first : first.with(new Decoder(in.data()).list(d -> decodeFields(d.u64(), d)));
    }

    private static OsdRepOpReply decodeFields(long tid, Decoder in) {
        int epoch = in.i32();
        int minEpoch = in.i32();
        TraceInfo.decode(in);
        ReqId reqId = in.get(ReqId.CODEC);
        ShardPgId pg = in.get(ShardPgId.CODEC);
        int ackType = in.u8();
        int result = in.i32();
        EVersion lastCompleteOndisk = in.get(EVersion.CODEC);
        PgShard from = in.get(PgShard.CODEC);
        return new OsdRepOpReply(tid, epoch, minEpoch, reqId, pg, ackType, result, lastCompleteOndisk, from);
    }
}
