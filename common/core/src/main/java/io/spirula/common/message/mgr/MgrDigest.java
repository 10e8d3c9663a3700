package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** The monitors' status and health for the manager, both as JSON. Ceph: MMgrDigest. */
public record MgrDigest(Bytes monStatusJson, Bytes healthJson) implements Message {
    public static final MessageType<MgrDigest> TYPE = new MessageType<>(
            0x705,
            "MMgrDigest",
            1,
            1,
            (m, out) -> out.bytes(m.monStatusJson).bytes(m.healthJson),
            in -> new MgrDigest(in.bytes(), in.bytes()));
}
