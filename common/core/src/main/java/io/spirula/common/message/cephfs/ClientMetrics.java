package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** A client's statistics, which are not decoded. Ceph: MClientMetrics. */
public record ClientMetrics(Bytes encoded) implements Message {
    public static final MessageType<ClientMetrics> TYPE = new MessageType<>(
            29, "MClientMetrics", 1, 1, (m, out) -> out.raw(m.encoded), in -> new ClientMetrics(in.rest()));
}
