package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/** Requests, grants or releases one of an OSD's reservations for recovery. Ceph: MRecoveryReserve. */
public record RecoveryReserve(ShardPgId pg, int queryEpoch, int kind, int reservationPriority) implements Message {
    public static final MessageType<RecoveryReserve> TYPE =
            new MessageType<>(150, "MRecoveryReserve", 3, 2, RecoveryReserve::encode, RecoveryReserve::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(PgId.CODEC, pg.pg()).u32(queryEpoch).u32(kind).u8(pg.shard()).u32(reservationPriority);
    }

    private static RecoveryReserve decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        int queryEpoch = in.i32();
        int kind = in.i32();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        int reservationPriority = in.i32();
        return new RecoveryReserve(pg, queryEpoch, kind, reservationPriority);
    }
}
