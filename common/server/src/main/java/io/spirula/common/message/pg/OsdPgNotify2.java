package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.pg.PgNotify;
import io.spirula.common.types.ShardPgId;

/** Sends the PG info of a replica or stray to the primary during peering. Ceph: MOSDPGNotify2. */
public record OsdPgNotify2(ShardPgId pg, PgNotify peerInfo) implements Message.HighPriority {
    public static final MessageType<OsdPgNotify2> TYPE = new MessageType<>(
            130,
            "MOSDPGNotify2",
            1,
            1,
            (m, out) -> out.put(ShardPgId.CODEC, m.pg).put(PgNotify.CODEC, m.peerInfo),
            in -> new OsdPgNotify2(in.get(ShardPgId.CODEC), in.get(PgNotify.CODEC)));
}
