package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.types.ShardPgId;

/** Requests a peer's info, log or missing objects. Sent by the primary. Ceph: MOSDPGQuery2. */
public record OsdPgQuery2(ShardPgId pg, PgQuery query) implements Message.HighPriority {
    public static final MessageType<OsdPgQuery2> TYPE = new MessageType<>(
            131,
            "MOSDPGQuery2",
            1,
            1,
            (m, out) -> out.put(ShardPgId.CODEC, m.pg).put(PgQuery.CODEC, m.query),
            in -> new OsdPgQuery2(in.get(ShardPgId.CODEC), in.get(PgQuery.CODEC)));
}
