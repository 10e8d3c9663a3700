package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/** Tells replicas to trim their logs up to a version. Ceph: MOSDPGTrim. */
public record OsdPgTrim(int epoch, ShardPgId pg, EVersion trimTo) implements Message {
    public static final MessageType<OsdPgTrim> TYPE =
            new MessageType<>(86, "MOSDPGTrim", 2, 2, OsdPgTrim::encode, OsdPgTrim::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch).put(PgId.CODEC, pg.pg()).put(EVersion.CODEC, trimTo).u8(pg.shard());
    }

    private static OsdPgTrim decode(Payload.PayloadDecoder in) {
        int epoch = in.i32();
        PgId pgId = in.get(PgId.CODEC);
        EVersion trimTo = in.get(EVersion.CODEC);
        ShardPgId pg = new ShardPgId(pgId, (byte) in.u8());
        return new OsdPgTrim(epoch, pg, trimTo);
    }
}
