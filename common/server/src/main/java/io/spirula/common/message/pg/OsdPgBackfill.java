package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/** Informs a backfill target of the progress or the end of the backfill. Sent by the primary. Ceph: MOSDPGBackfill. */
public record OsdPgBackfill(int op, int epoch, int queryEpoch, ShardPgId pg, ObjectId lastBackfill, PgStats stats)
        implements Message {
    /** The op by which the primary reports backfill progress to a target. Ceph: OP_BACKFILL_PROGRESS. */
    public static final int PROGRESS = 2;

    public static final int FINISH = 3;
    public static final int FINISH_ACK = 4;

    public static final MessageType<OsdPgBackfill> TYPE =
            new MessageType<>(95, "MOSDPGBackfill", 3, 3, OsdPgBackfill::encode, OsdPgBackfill::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(op)
                .u32(epoch)
                .u32(queryEpoch)
                .put(PgId.CODEC, pg.pg())
                .put(ObjectId.CODEC, lastBackfill)
                .put(ObjectStats.COLLECTION_CODEC, stats.stats()) // The stats are repeated for older releases.
                .put(PgStats.CODEC, stats)
                .u8(pg.shard());
    }

    private static OsdPgBackfill decode(Payload.PayloadDecoder in) {
        int op = in.i32();
        int epoch = in.i32();
        int queryEpoch = in.i32();
        PgId pgId = in.get(PgId.CODEC);
        ObjectId lastBackfill = in.get(ObjectId.CODEC);
        in.get(ObjectStats.COLLECTION_CODEC);
        PgStats stats = in.get(PgStats.CODEC);
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        return new OsdPgBackfill(op, epoch, queryEpoch, pg, lastBackfill, stats);
    }
}
