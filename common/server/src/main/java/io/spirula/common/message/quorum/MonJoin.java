package io.spirula.common.message.quorum;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;

/** A new monitor's request to be added to the monitor map. Ceph: MMonJoin. */
public record MonJoin(Uuid fsid, String name, EntityAddrs addrs) implements Message {
    public static final MessageType<MonJoin> TYPE =
            new MessageType<>(68, "MMonJoin", 3, 2, MonJoin::encode, MonJoin::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(0, out)
                .put(Uuid.CODEC, fsid)
                .string(name)
                .put(EntityAddrs.CODEC, addrs)
                .bool(false)
                .u32(0);
    }

    private static MonJoin decode(Payload.PayloadDecoder in) {
        PaxosServiceHeader.decode(in);
        return new MonJoin(in.get(Uuid.CODEC), in.string(), in.get(EntityAddrs.CODEC));
    }
}
