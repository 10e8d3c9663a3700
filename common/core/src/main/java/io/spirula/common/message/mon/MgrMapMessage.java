package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The encoded manager map. Ceph: MMgrMap. */
public record MgrMapMessage(Bytes map) implements Message {
    public static final MessageType<MgrMapMessage> TYPE =
            new MessageType<>(0x704, "MMgrMap", 1, 1, (m, out) -> out.raw(m.map), in -> new MgrMapMessage(in.rest()));
}
