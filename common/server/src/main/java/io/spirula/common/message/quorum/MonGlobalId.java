package io.spirula.common.message.quorum;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;

/** A peon's request for more global ids, which it assigns to clients. Ceph: MMonGlobalID. */
public record MonGlobalId(long lastId) implements Message {
    public static final MessageType<MonGlobalId> TYPE =
            new MessageType<>(60, "MMonGlobalID", 1, 1, MonGlobalId::encode, MonGlobalId::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(0, out).u64(lastId);
    }

    private static MonGlobalId decode(Payload.PayloadDecoder in) {
        PaxosServiceHeader.decode(in);
        return new MonGlobalId(in.u64());
    }
}
