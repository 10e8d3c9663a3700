package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.Uuid;
import java.time.Duration;

/**
 * The monitor's reply to a subscription, with the time for which it is valid. Not sent to clients that support stateful
 * subscriptions. Ceph: MMonSubscribeAck.
 */
public record MonSubscribeAck(Duration interval, Uuid fsid) implements Message {
    public static final MessageType<MonSubscribeAck> TYPE = new MessageType<>(
            16,
            "MMonSubscribeAck",
            1,
            1,
            (m, out) -> out.u32(m.interval.toSeconds()).put(Uuid.CODEC, m.fsid),
            in -> new MonSubscribeAck(Duration.ofSeconds(in.u32()), in.get(Uuid.CODEC)));
}
