package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PushOp;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * Copies parts of objects to an OSD that lacks them. Ceph: MOSDPGPush.
 *
 * @param priority the priority of recovery, or that of the client that waits for the objects
 */
public record OsdPgPush(
        ShardPgId pg,
        int epoch,
        List<PushOp> pushes,
        long cost,
        PgShard from,
        int minEpoch,
        boolean repair,
        int priority)
        implements Message {
    public static final MessageType<OsdPgPush> TYPE =
            new MessageType<>(105, "MOSDPGPush", 4, 2, OsdPgPush::encode, OsdPgPush::decode);

    public OsdPgPush {
        pushes = List.copyOf(pushes);
    }

    private void encode(Payload.Out out) {
        out.put(PgId.CODEC, pg.pg())
                .u32(epoch)
                .list(pushes, (v, o) -> o.put(PushOp.CODEC, v))
                .u64(cost)
                .u8(pg.shard())
                .put(PgShard.CODEC, from)
                .u32(minEpoch)
                .bool(repair);
    }

    private static OsdPgPush decode(Payload.In in) {
        PgId pgId = in.get(PgId.CODEC);
        int epoch = in.i32();
        List<PushOp> pushes = in.list(d -> d.get(PushOp.CODEC));
        long cost = in.u64();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        PgShard from = in.get(PgShard.CODEC);
        int minEpoch = in.i32();
        boolean repair = in.version() >= 4 && in.bool();
        return new OsdPgPush(pg, epoch, pushes, cost, from, minEpoch, repair, in.priority());
    }
}
