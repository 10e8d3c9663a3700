package io.spirula.common.message.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ShardPgId;

/** A replica's scrub map, in the data segment. Ceph: MOSDRepScrubMap. */
public record OsdRepScrubMap(ShardPgId pg, int epoch, PgShard from, boolean preempted, Bytes scrubMap)
        implements Message {
    public static final MessageType<OsdRepScrubMap> TYPE =
            new MessageType<>(117, "MOSDRepScrubMap", 2, 1, OsdRepScrubMap::encode, OsdRepScrubMap::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg).u32(epoch).put(PgShard.CODEC, from).bool(preempted);
        out.data(scrubMap);
    }

    private static OsdRepScrubMap decode(Payload.PayloadDecoder in) {
        return new OsdRepScrubMap(in.get(ShardPgId.CODEC), in.i32(), in.get(PgShard.CODEC), in.bool(), in.data());
    }
}
