package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/**
 * Requests the newest version of a map ({@code osdmap}, {@code mgrmap}, …). The reply repeats the handle. Ceph:
 * MMonGetVersion.
 */
public record MonGetVersion(long handle, String what) implements Message {
    public static final MessageType<MonGetVersion> TYPE = new MessageType<>(
            19,
            "MMonGetVersion",
            1,
            1,
            (m, out) -> out.u64(m.handle).string(m.what),
            in -> new MonGetVersion(in.u64(), in.string()));
}
