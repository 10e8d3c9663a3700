package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.EntityName;

/** Requests one daemon's part of the monitors' configuration. Ceph: MGetConfig. */
public record GetConfig(EntityName name, String host, String deviceClass) implements Message {
    public static final MessageType<GetConfig> TYPE = new MessageType<>(
            63,
            "MGetConfig",
            1,
            1,
            (m, out) -> out.put(EntityName.CODEC, m.name).string(m.host).string(m.deviceClass),
            in -> new GetConfig(in.get(EntityName.CODEC), in.string(), in.string()));
}
