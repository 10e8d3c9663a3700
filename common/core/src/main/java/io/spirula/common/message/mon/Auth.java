package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;

/** Renews tickets or requests rotating keys within a session. Ceph: MAuth. */
public record Auth(long version, int protocol, Bytes payload, int monMapEpoch) implements Message {
    public static final MessageType<Auth> TYPE = new MessageType<>(17, "MAuth", 1, 1, Auth::encode, Auth::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out).u32(protocol).bytes(payload).u32(monMapEpoch);
    }

    private static Auth decode(Payload.PayloadDecoder in) {
        return new Auth(PaxosServiceHeader.decode(in), in.i32(), in.bytes(), in.hasRemaining() ? in.i32() : 0);
    }
}
