package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;

/** An OSD that is marked down confirms that it will not write any more. Ceph: MOSDMarkMeDead. */
public record OsdMarkMeDead(long version, Uuid fsid, int target, int epoch) implements Message {
    public static final MessageType<OsdMarkMeDead> TYPE =
            new MessageType<>(123, "MOSDMarkMeDead", 1, 1, OsdMarkMeDead::encode, OsdMarkMeDead::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .put(Uuid.CODEC, fsid)
                .u32(target)
                .u32(epoch);
    }

    private static OsdMarkMeDead decode(Payload.PayloadDecoder in) {
        return new OsdMarkMeDead(PaxosServiceHeader.decode(in), in.get(Uuid.CODEC), in.i32(), in.i32());
    }
}
