package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.pg.PgLease;
import io.spirula.common.types.ShardPgId;

/** Extends the replicas' leases to serve reads. Ceph: MOSDPGLease. */
public record OsdPgLease(int epoch, ShardPgId pg, PgLease lease) implements Message {
    public static final MessageType<OsdPgLease> TYPE = new MessageType<>(
            133,
            "MOSDPGLease",
            1,
            1,
            (m, out) -> out.u32(m.epoch).put(ShardPgId.CODEC, m.pg).put(PgLease.CODEC, m.lease),
            in -> new OsdPgLease(in.i32(), in.get(ShardPgId.CODEC), in.get(PgLease.CODEC)));
}
