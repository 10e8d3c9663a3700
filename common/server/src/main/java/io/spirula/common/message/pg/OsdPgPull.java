package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PullOp;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * Requests objects that are missing at the sender. Ceph: MOSDPGPull.
 *
 * @param priority the priority of recovery, or that of the client that waits for the objects
 */
public record OsdPgPull(
        ShardPgId pg, int epoch, List<PullOp> pulls, long cost, PgShard from, int minEpoch, int priority)
        implements Message {
    public static final MessageType<OsdPgPull> TYPE =
            new MessageType<>(106, "MOSDPGPull", 3, 2, OsdPgPull::encode, OsdPgPull::decode);

    public OsdPgPull {
        pulls = List.copyOf(pulls);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(PgId.CODEC, pg.pg())
                .u32(epoch)
                .list(pulls, (v, o) -> o.put(PullOp.CODEC, v))
                .u64(cost)
                .u8(pg.shard())
                .put(PgShard.CODEC, from)
                .u32(minEpoch);
    }

    private static OsdPgPull decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        int epoch = in.i32();
        List<PullOp> pulls = in.list(d -> d.get(PullOp.CODEC));
        long cost = in.u64();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        PgShard from = in.get(PgShard.CODEC);
        int minEpoch = in.i32();
        return new OsdPgPull(pg, epoch, pulls, cost, from, minEpoch, in.priority());
    }
}
