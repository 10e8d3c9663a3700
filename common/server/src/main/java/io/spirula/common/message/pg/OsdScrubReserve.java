package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ShardPgId;

/** Requests, grants, refuses or releases one of an OSD's reservations for scrubs. Ceph: MOSDScrubReserve. */
public record OsdScrubReserve(ShardPgId pg, int epoch, int kind, PgShard from) implements Message {
    /** The kind of message that requests a scrub reservation. The values are those of Ceph's MOSDScrubReserve. */
    public static final int REQUEST = 0;

    public static final int GRANT = 1;
    public static final int RELEASE = 2;
    public static final int REJECT = 3;

    public static final MessageType<OsdScrubReserve> TYPE = new MessageType<>(
            92,
            "MOSDScrubReserve",
            1,
            1,
            (m, out) -> out.put(ShardPgId.CODEC, m.pg).u32(m.epoch).u32(m.kind).put(PgShard.CODEC, m.from),
            in -> new OsdScrubReserve(in.get(ShardPgId.CODEC), in.i32(), in.i32(), in.get(PgShard.CODEC)));
}
