package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.pg.PgLeaseAck;
import io.spirula.common.types.ShardPgId;

/** Acknowledges a lease that a replica has received. Ceph: MOSDPGLeaseAck. */
public record OsdPgLeaseAck(int epoch, ShardPgId pg, PgLeaseAck leaseAck) implements Message {
    public static final MessageType<OsdPgLeaseAck> TYPE = new MessageType<>(
            134,
            "MOSDPGLeaseAck",
            1,
            1,
            (m, out) -> out.u32(m.epoch).put(ShardPgId.CODEC, m.pg).put(PgLeaseAck.CODEC, m.leaseAck),
            in -> new OsdPgLeaseAck(in.i32(), in.get(ShardPgId.CODEC), in.get(PgLeaseAck.CODEC)));
}
