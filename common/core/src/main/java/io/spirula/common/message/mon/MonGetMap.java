package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** Requests the monitor map. Ceph: MMonGetMap. */
public record MonGetMap() implements Message {
    public static final MessageType<MonGetMap> TYPE =
            new MessageType<>(5, "MMonGetMap", 1, 1, (m, out) -> {}, in -> new MonGetMap());
}
