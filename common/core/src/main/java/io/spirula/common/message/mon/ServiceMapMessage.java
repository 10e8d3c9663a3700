package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The encoded map of registered services. Ceph: MServiceMap. */
public record ServiceMapMessage(Bytes map) implements Message {
    public static final MessageType<ServiceMapMessage> TYPE = new MessageType<>(
            0x707, "MServiceMap", 1, 1, (m, out) -> out.raw(m.map), in -> new ServiceMapMessage(in.rest()));
}
