package io.spirula.common.message.cephfs;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** Asks the MDS to end the session of an earlier instance of a client, such as an NFS server. Ceph: MClientReclaim. */
public record ClientReclaim(String uuid, int flags) implements Message {
    public static final MessageType<ClientReclaim> TYPE = new MessageType<>(
            27,
            "MClientReclaim",
            1,
            1,
            (m, out) -> out.string(m.uuid).u32(m.flags),
            in -> new ClientReclaim(in.string(), in.i32()));

    public static final int RESET = 1;
    public static final int FINISH = 1 << 31;
}
