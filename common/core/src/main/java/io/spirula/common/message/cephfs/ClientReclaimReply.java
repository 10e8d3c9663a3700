package io.spirula.common.message.cephfs;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.EntityAddrs;

/** The reply to a {@link ClientReclaim}. Ceph: MClientReclaimReply. */
public record ClientReclaimReply(int result, int osdMapEpoch, EntityAddrs addrs) implements Message {
    public static final MessageType<ClientReclaimReply> TYPE = new MessageType<>(
            28,
            "MClientReclaimReply",
            1,
            1,
            (m, out) -> out.u32(m.result).u32(m.osdMapEpoch).put(EntityAddrs.CODEC, m.addrs),
            in -> new ClientReclaimReply(in.i32(), in.i32(), in.get(EntityAddrs.CODEC)));
}
