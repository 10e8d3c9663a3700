package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The monitor's reply to an {@link Auth}. The result is 0 or a negative errno. Ceph: MAuthReply. */
public record AuthReply(int protocol, int result, long globalId, Bytes payload, String text) implements Message {
    public static final MessageType<AuthReply> TYPE = new MessageType<>(
            18,
            "MAuthReply",
            1,
            1,
            (m, out) -> out.u32(m.protocol)
                    .u32(m.result)
                    .u64(m.globalId)
                    .bytes(m.payload)
                    .string(m.text),
            in -> new AuthReply(in.i32(), in.i32(), in.u64(), in.bytes(), in.string()));
}
