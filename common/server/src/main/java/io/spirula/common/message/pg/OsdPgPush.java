package io.spirula.common.message.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PushOp;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies parts of objects to an OSD that lacks them. Ceph: MOSDPGPush.
 *
 * <p>Ceph has all data in the front segment. Here the data of large pushes is in the data segment, in the order of the
 * pushes, so that it can stay in {@linkplain io.spirula.common.encoding.PooledBuffer pooled off-heap buffers}. In the
 * front segment, such a push has ranges but no data.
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

    /**
     * The minimum size in bytes of push data that is sent in the message's data segment instead of its front segment.
     */
    private static final int LARGE = 32 << 10;

    public OsdPgPush {
        pushes = List.copyOf(pushes);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.data(ScatteredBytes.join(
                pushes.stream().filter(OsdPgPush::isLarge).map(PushOp::data).toList()));
        out.put(PgId.CODEC, pg.pg())
                .u32(epoch)
                .list(pushes, (v, o) -> o.put(PushOp.CODEC, isLarge(v) ? v.withData(Bytes.EMPTY) : v))
                .u64(cost)
                .u8(pg.shard())
                .put(PgShard.CODEC, from)
                .u32(minEpoch)
                .bool(repair);
    }

    private static boolean isLarge(PushOp push) {
        return push.data().size() >= LARGE
                && push.data().size() == push.dataIncluded().size();
    }

    /**
     * Returns the decoded pushes, with the data of each large push restored from its slice of the message's data
     * segment.
     */
    private static List<PushOp> withData(List<PushOp> pushes, Bytes data) {
        List<PushOp> complete = new ArrayList<>(pushes.size());
        int at = 0;
        for (PushOp push : pushes) {
            long length = push.data().isEmpty() ? push.dataIncluded().size() : 0;
            if (length < LARGE) {
                complete.add(push);
            } else if (length <= data.size() - at) {
                complete.add(push.withData(data.slice(at, (int) length)));
                at += (int) length;
            } else {
                throw new MalformedInput("a push of " + push.object() + " has less data than its ranges");
            }
        }
        return complete;
    }

    private static OsdPgPush decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        int epoch = in.i32();
        List<PushOp> pushes = withData(in.list(d -> d.get(PushOp.CODEC)), in.data());
        long cost = in.u64();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        PgShard from = in.get(PgShard.CODEC);
        int minEpoch = in.i32();
        boolean repair = in.version() >= 4 && in.bool();
        return new OsdPgPush(pg, epoch, pushes, cost, from, minEpoch, repair, in.priority());
    }
}
