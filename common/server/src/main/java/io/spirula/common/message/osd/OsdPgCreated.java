package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.types.PgId;

/** Reports that a primary has created its placement group. Ceph: MOSDPGCreated. */
public record OsdPgCreated(long version, PgId pg) implements Message {
    public static final MessageType<OsdPgCreated> TYPE = new MessageType<>(
            116,
            "MOSDPGCreated",
            1,
            1,
            (m, out) -> PaxosServiceHeader.encode(m.version, out).put(PgId.CODEC, m.pg),
            in -> new OsdPgCreated(PaxosServiceHeader.decode(in), in.get(PgId.CODEC)));
}
