package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;

/**
 * An OSD's request to raise its up_thru to an epoch. {@code version} is the epoch of the OSD's own map. Ceph:
 * MOSDAlive.
 */
public record OsdAlive(long version, int want) implements Message {
    public static final MessageType<OsdAlive> TYPE = new MessageType<>(
            73,
            "MOSDAlive",
            1,
            1,
            (m, out) -> PaxosServiceHeader.encode(m.version, out).u32(m.want),
            in -> new OsdAlive(PaxosServiceHeader.decode(in), in.i32()));
}
