package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The encoded monitor map. Ceph: MMonMap. */
public record MonMapMessage(Bytes monMap) implements Message {
    public static final MessageType<MonMapMessage> TYPE =
            new MessageType<>(4, "MMonMap", 1, 1, (m, out) -> out.bytes(m.monMap), in -> new MonMapMessage(in.bytes()));
}
