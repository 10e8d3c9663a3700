package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.Uuid;

/** Acknowledges the entries of a daemon for the cluster log, up to a sequence number. Ceph: MLogAck. */
public record LogAck(Uuid fsid, long last, String channel) implements Message {
    public static final MessageType<LogAck> TYPE = new MessageType<>(
            53,
            "MLogAck",
            1,
            1,
            (m, out) -> out.put(Uuid.CODEC, m.fsid).u64(m.last).string(m.channel),
            in -> new LogAck(in.get(Uuid.CODEC), in.u64(), in.hasRemaining() ? in.string() : ""));
}
