package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;

/**
 * An OSD's request to change its fullness state in the OSD map. {@code state} contains bits of {@code OsdState}. Ceph:
 * MOSDFull.
 */
public record OsdFull(long version, int epoch, int state) implements Message {
    public static final MessageType<OsdFull> TYPE = new MessageType<>(
            75,
            "MOSDFull",
            1,
            1,
            (m, out) -> PaxosServiceHeader.encode(m.version, out).u32(m.epoch).u32(m.state),
            in -> new OsdFull(PaxosServiceHeader.decode(in), in.i32(), in.i32()));
}
