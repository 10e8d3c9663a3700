package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/** Requests, grants, refuses or releases one of an OSD's reservations for backfill. Ceph: MBackfillReserve. */
public record BackfillReserve(
        ShardPgId pg, int queryEpoch, int kind, int reservationPriority, long primaryBytes, long shardBytes)
        implements Message {
    public static final MessageType<BackfillReserve> TYPE =
            new MessageType<>(99, "MBackfillReserve", 5, 4, BackfillReserve::encode, BackfillReserve::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(PgId.CODEC, pg.pg())
                .u32(queryEpoch)
                .u32(kind)
                .u32(reservationPriority)
                .u8(pg.shard())
                .u64(primaryBytes)
                .u64(shardBytes);
    }

    private static BackfillReserve decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        int queryEpoch = in.i32();
        int kind = in.i32();
        int reservationPriority = in.i32();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        long primaryBytes = in.version() >= 5 ? in.u64() : 0;
        long shardBytes = in.version() >= 5 ? in.u64() : 0;
        return new BackfillReserve(pg, queryEpoch, kind, reservationPriority, primaryBytes, shardBytes);
    }
}
