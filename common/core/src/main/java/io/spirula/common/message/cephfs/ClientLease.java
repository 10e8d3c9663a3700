package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;

/** Revokes, releases or renews a client's lease on a dentry. Ceph: MClientLease. */
public record ClientLease(int action, long directory, int seq, int durationMs, Bytes name) implements Message {
    public static final MessageType<ClientLease> TYPE =
            new MessageType<>(0x311, "MClientLease", 1, 1, ClientLease::encode, ClientLease::decode);

    public static final int REVOKE = 1;
    public static final int RELEASE = 2;
    public static final int RENEW = 3;

    private void encode(Payload.PayloadEncoder out) {
        out.u8(action).u16(LeaseStat.VALID).u64(directory).u64(2).u64(InodeStat.HEAD);
        out.u32(seq).u32(durationMs).bytes(name);
    }

    private static ClientLease decode(Payload.PayloadDecoder in) {
        return new ClientLease(in.u8(), in.skip(2).u64(), in.skip(16).i32(), in.i32(), in.name());
    }
}
