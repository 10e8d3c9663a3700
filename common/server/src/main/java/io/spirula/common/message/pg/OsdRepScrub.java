package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/** Requests a replica's scrub map of a range of objects. Ceph: MOSDRepScrub. */
public record OsdRepScrub(
        ShardPgId pg,
        EVersion scrubFrom,
        EVersion scrubTo,
        int epoch,
        boolean chunky,
        ObjectId start,
        ObjectId end,
        boolean deep,
        int minEpoch,
        boolean allowPreemption,
        int scrubPriority,
        boolean highPriority)
        implements Message {
    public static final MessageType<OsdRepScrub> TYPE =
            new MessageType<>(93, "MOSDRepScrub", 9, 6, OsdRepScrub::encode, OsdRepScrub::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(PgId.CODEC, pg.pg())
                .put(EVersion.CODEC, scrubFrom)
                .put(EVersion.CODEC, scrubTo)
                .u32(epoch)
                .bool(chunky)
                .put(ObjectId.CODEC, start)
                .put(ObjectId.CODEC, end)
                .bool(deep)
                .u8(pg.shard())
                .u32(-1)
                .u32(minEpoch)
                .bool(allowPreemption)
                .u32(scrubPriority)
                .bool(highPriority);
    }

    private static OsdRepScrub decode(Payload.PayloadDecoder in) {
        PgId pgId = in.get(PgId.CODEC);
        EVersion scrubFrom = in.get(EVersion.CODEC);
        EVersion scrubTo = in.get(EVersion.CODEC);
        int epoch = in.i32();
        boolean chunky = in.bool();
        ObjectId start = in.get(ObjectId.CODEC);
        ObjectId end = in.get(ObjectId.CODEC);
        boolean deep = in.bool();
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        in.skip(4);
        int minEpoch = in.i32();
        boolean allowPreemption = in.bool();
        int scrubPriority = in.version() >= 9 ? in.i32() : 0;
        boolean highPriority = in.version() >= 9 && in.bool();
        return new OsdRepScrub(
                pg,
                scrubFrom,
                scrubTo,
                epoch,
                chunky,
                start,
                end,
                deep,
                minEpoch,
                allowPreemption,
                scrubPriority,
                highPriority);
    }
}
