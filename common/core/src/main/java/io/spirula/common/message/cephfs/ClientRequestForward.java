package io.spirula.common.message.cephfs;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** Tells a client to send a request to another rank. Ceph: MClientRequestForward. */
public record ClientRequestForward(long tid, int rank, int forwards) implements Message {
    public static final MessageType<ClientRequestForward> TYPE = new MessageType<>(
            25,
            "MClientRequestForward",
            1,
            1,
            (m, out) -> out.u32(m.rank).u32(m.forwards).bool(true),
            in -> new ClientRequestForward(in.tid(), in.i32(), in.i32()));
}
