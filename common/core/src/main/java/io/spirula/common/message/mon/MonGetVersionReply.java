package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The newest and the oldest version of a map. Ceph: MMonGetVersionReply. */
public record MonGetVersionReply(long handle, long version, long oldestVersion) implements Message {
    public static final MessageType<MonGetVersionReply> TYPE = new MessageType<>(
            20,
            "MMonGetVersionReply",
            2,
            2,
            (m, out) -> out.u64(m.handle).u64(m.version).u64(m.oldestVersion),
            in -> new MonGetVersionReply(in.u64(), in.u64(), in.u64()));
}
