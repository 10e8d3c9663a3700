package io.spirula.common.message.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.TraceInfo;
import io.spirula.common.pg.HitSetHistory;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;

/**
 * Tells a replica to apply a write. The data segment contains the transaction in the store's own encoding, so all OSDs
 * of a placement group must have the same implementation. Ceph: MOSDRepOp.
 *
 * @param pgStats an encoded {@link PgStats}; {@link #NO_STATS} between Spirula's OSDs, which send the changed
 *     statistics with the log entries
 */
public record OsdRepOp(
        long tid,
        int epoch,
        int minEpoch,
        ReqId reqId,
        ShardPgId pg,
        ObjectId object,
        int acksWanted,
        EVersion version,
        Bytes logEntries,
        Bytes pgStats,
        EVersion trimTo,
        ObjectId newTemp,
        ObjectId discardTemp,
        PgShard from,
        boolean hitSetHistory,
        EVersion minLastCompleteOndisk,
        Bytes transaction)
        implements Message {
    public static final MessageType<OsdRepOp> TYPE =
            new MessageType<>(112, "MOSDRepOp", 3, 1, OsdRepOp::encode, OsdRepOp::decode);

    /** An empty encoded struct, which Spirula's OSDs send instead of the PG stats. */
    public static final Bytes NO_STATS =
            new Encoder(6).struct(1, 1, out -> {}).toBytes().compact();

    /** The length in bytes of the fields with a fixed length. */
    private static final int FIELD_BYTES = 256;

    private void encode(Payload.PayloadEncoder out) {
        out.expect(FIELD_BYTES + object.nameBytes() + logEntries.size() + pgStats.size());
        out.u32(epoch).u32(minEpoch);
        TraceInfo.encode(out);
        out.put(ReqId.CODEC, reqId)
                .put(ShardPgId.CODEC, pg)
                .put(ObjectId.CODEC, object)
                .u8(acksWanted)
                .put(EVersion.CODEC, version)
                .bytes(logEntries)
                .raw(pgStats)
                .put(EVersion.CODEC, trimTo)
                .put(ObjectId.CODEC, newTemp)
                .put(ObjectId.CODEC, discardTemp)
                .put(PgShard.CODEC, from);
        out.bool(hitSetHistory);
        if (hitSetHistory) {
            HitSetHistory.encodeEmpty(out);
        }
        out.put(EVersion.CODEC, minLastCompleteOndisk);
        out.data(transaction);
    }

    private static OsdRepOp decode(Payload.PayloadDecoder in) {
        int epoch = in.i32();
        int minEpoch = in.i32();
        TraceInfo.decode(in);
        return new OsdRepOp(
                in.tid(),
                epoch,
                minEpoch,
                in.get(ReqId.CODEC),
                in.get(ShardPgId.CODEC),
                in.get(ObjectId.CODEC),
                in.u8(),
                in.get(EVersion.CODEC),
                in.bytes(),
                in.structBytes(),
                in.get(EVersion.CODEC),
                in.get(ObjectId.CODEC),
                in.get(ObjectId.CODEC),
                in.get(PgShard.CODEC),
                hitSet(in),
                in.get(EVersion.CODEC),
                in.data());
    }

    private static boolean hitSet(Decoder in) {
        boolean there = in.bool();
        if (there) {
            HitSetHistory.skip(in);
        }
        return there;
    }
}
