package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/** Lists the pushes that have been applied. Ceph: MOSDPGPushReply. */
public record OsdPgPushReply(ShardPgId pg, int epoch, List<PushReplyOp> replies, long cost, PgShard from, int minEpoch)
        implements Message {
    public static final MessageType<OsdPgPushReply> TYPE =
            new MessageType<>(107, "MOSDPGPushReply", 3, 2, OsdPgPushReply::encode, OsdPgPushReply::decode);

    public OsdPgPushReply {
        replies = List.copyOf(replies);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(PgId.CODEC, pg.pg())
                .u32(epoch)
                .list(replies, (v, o) -> o.put(PushReplyOp.CODEC, v))
                .u64(cost)
                .u8(pg.shard())
                .put(PgShard.CODEC, from)
                .u32(minEpoch);
    }

    private static OsdPgPushReply decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        int epoch = in.i32();
        List<PushReplyOp> replies = in.list(d -> d.get(PushReplyOp.CODEC));
        long cost = in.u64();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        PgShard from = in.get(PgShard.CODEC);
        int minEpoch = in.i32();
        return new OsdPgPushReply(pg, epoch, replies, cost, from, minEpoch);
    }
}
